//! Resolves external hostnames (GEP-4894) on a thread of its own.
//!
//! A hostname is resolved as soon as a backend has it, and again when its TTL is over. New addresses become endpoints like those
//! of any other change of the configuration, so no request waits for an answer. While there is none, the last good addresses
//! are kept (RFC 8767). IPv4 and IPv6 each have their own addresses and TTL.

mod address;
mod hosts;
mod lookup;
mod servers;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};

use domain::base::iana::Rtype;
use domain::base::name::Name;
use domain::resolv::stub::conf::{ServerConf, Transport};
use postern_common::Backoff;
use postern_config::destination::is_allowed;
use postern_config::{Backend, Config, Hostname};
use tokio::runtime;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

pub(super) use self::address::has_route;
use self::hosts::HostsFile;
pub(crate) use self::lookup::Lookup;
use self::servers::Server;
use crate::settings::Dns;

/// The addresses of external hostnames. One that was never resolved has none.
#[derive(Clone, Debug, Default, Eq, PartialEq)]
pub(crate) struct HostAddresses(BTreeMap<Hostname, Vec<IpAddr>>);

/// Keeps the addresses of external hostnames current.
pub(crate) struct HostResolver {
    hostnames: watch::Sender<BTreeSet<Hostname>>,
    addresses: watch::Receiver<Arc<HostAddresses>>,
}

/// What the tasks of all hostnames share.
struct Context {
    hosts: HostsFile,
    servers: Vec<Server>,
    /// The domains of the cluster's own names, each with a dot in front.
    cluster_domains: Vec<String>,
    /// The domains that the system searches.
    search_domains: Vec<String>,
    allow_loopback: bool,
    /// One for each family, so that unanswered queries for one do not hold up those for the other.
    lookups: [Semaphore; 2],
    addresses: watch::Sender<Arc<HostAddresses>>,
}

/// The addresses of a hostname in each of [`FAMILIES`]; `None` until the first query has ended.
type Families = [Option<Vec<IpAddr>>; 2];

const FAMILIES: [Rtype; 2] = [Rtype::A, Rtype::AAAA];
/// How long the first answer for one family waits for that for the other (RFC 8305 section 3).
const RESOLUTION_DELAY: Duration = Duration::from_millis(50);
/// Bounds of the time for which an answer is used, whatever its TTL is.
const MIN_TTL: Duration = Duration::from_secs(1);
const MAX_TTL: Duration = Duration::from_secs(3600);
/// How long it takes to ask again for a hostname without any reachable address, and after a negative answer without an SOA record.
const NO_ADDRESS_TTL: Duration = Duration::from_secs(5);
/// How long an address of the file `hosts` is used before the file is looked at again.
const HOSTS_TTL: Duration = Duration::from_secs(5);
/// The pause after a failure.
const BACKOFF: Backoff = Backoff::new(MIN_TTL, Duration::from_secs(15));
/// How long the last good addresses are used while there is no answer. RFC 8767 suggests one to three days.
const MAX_STALE: Duration = Duration::from_secs(24 * 3600);
/// How long the first configuration waits for addresses.
const FIRST_ANSWERS: Duration = Duration::from_secs(1);
/// The most addresses of a hostname that are used.
const MAX_ADDRESSES: usize = 64;

/// Returns the external hostnames of all backends.
pub(crate) fn hostnames(config: &Config) -> BTreeSet<Hostname> {
    let external = config.backends.values().filter_map(|backend| backend.external_hostname.as_ref());
    external.map(|external| external.hostname.clone()).collect()
}

impl HostAddresses {
    /// Returns the endpoints of a backend, in ascending order.
    pub(crate) fn endpoints<'a>(&self, backend: &'a Backend) -> Cow<'a, [SocketAddr]> {
        let Some(external) = &backend.external_hostname else { return Cow::Borrowed(&backend.endpoints) };
        let addresses = self.0.get(&external.hostname).into_iter().flatten();
        addresses.map(|address| SocketAddr::new(*address, external.port)).collect()
    }
}

impl HostResolver {
    /// Starts the thread, which ends after this is dropped. It runs `on_change` whenever addresses have changed.
    ///
    /// Fails if the operating system provides no thread.
    pub(crate) fn start<F: Future<Output = ()>>(
        dns: &Dns,
        on_change: impl Fn() -> F + Send + 'static,
    ) -> io::Result<Self> {
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        let (wanted, hostnames) = watch::channel(BTreeSet::new());
        let (sender, addresses) = watch::channel(Arc::default());
        let context = Arc::new(Context::new(dns, sender));
        let mut changes = addresses.clone();
        std::thread::Builder::new().name("postern-resolver".into()).spawn(move || {
            let notify = async {
                while changes.changed().await.is_ok() {
                    on_change().await;
                }
            };
            runtime.block_on(async {
                tokio::select! {
                    () = follow_all(&context, hostnames) => {}
                    () = notify => {}
                }
            });
        })?;
        Ok(Self { hostnames: wanted, addresses })
    }

    /// Replaces the hostnames that are resolved.
    pub(crate) fn follow(&self, hostnames: BTreeSet<Hostname>) {
        self.hostnames.send_if_modified(|before| {
            let is_changed = *before != hostnames;
            *before = hostnames;
            is_changed
        });
    }

    /// Waits until every hostname was asked for once, but not for long.
    pub(crate) async fn first_answers(&mut self) {
        let hostnames = self.hostnames.borrow().clone();
        let is_done =
            |addresses: &Arc<HostAddresses>| hostnames.iter().all(|it| addresses.0.contains_key(it));
        // Those that take longer get their addresses later.
        let _ = timeout(FIRST_ANSWERS, self.addresses.wait_for(is_done)).await;
    }

    /// Returns the addresses as they are now.
    pub(crate) fn addresses(&self) -> Arc<HostAddresses> {
        Arc::clone(&self.addresses.borrow())
    }
}

/// Resolves all hostnames, each in a task of its own, until nobody wants any.
async fn follow_all(context: &Arc<Context>, mut hostnames: watch::Receiver<BTreeSet<Hostname>>) {
    let mut tasks: HashMap<Hostname, JoinHandle<()>> = HashMap::new();
    while hostnames.changed().await.is_ok() {
        let wanted = hostnames.borrow_and_update().clone();
        for (_, task) in tasks.extract_if(|hostname, _| !wanted.contains(hostname)) {
            task.abort();
        }
        context.forget_others(&wanted);
        for hostname in wanted {
            let start = |hostname: &Hostname| tokio::spawn(follow(Arc::clone(context), hostname.clone()));
            tasks.entry(hostname).or_insert_with_key(start);
        }
    }
}

/// Resolves a hostname again and again, for each family by itself: some servers fail or ignore the queries for one of them.
async fn follow(context: Arc<Context>, hostname: Hostname) {
    let families = watch::Sender::new(Families::default());
    let changes = families.subscribe();
    tokio::join!(
        follow_family(&context, &hostname, 0, &families),
        follow_family(&context, &hostname, 1, &families),
        publish_changes(&context, &hostname, changes),
    );
}

/// Keeps the addresses of one of [`FAMILIES`] current.
async fn follow_family(
    context: &Context,
    hostname: &Hostname,
    at: usize,
    families: &watch::Sender<Families>,
) {
    let set = |addresses| families.send_modify(|families| families[at] = Some(addresses));
    let mut good_at: Option<Instant> = None;
    let mut failures: u32 = 0;
    loop {
        match context.resolve(hostname, FAMILIES[at]).await {
            Ok((addresses, ttl)) => {
                (good_at, failures) = (Some(Instant::now()), 0);
                set(addresses);
                // A long negative TTL must not keep a host out of reach that is being set up, or has moved to the other family.
                let has_none = async {
                    sleep(NO_ADDRESS_TTL).await;
                    // The sender outlives this.
                    let _ = families.subscribe().wait_for(|all| is_out_of_reach(all, has_route)).await;
                };
                // Either way, it is time to ask again.
                let _ = timeout(ttl, has_none).await;
            }
            Err(error) => {
                // One warning for each outage.
                if failures == 0 {
                    let query = FAMILIES[at];
                    tracing::warn!(%hostname, %query, error, "cannot resolve an external hostname, will retry");
                }
                if good_at.is_none_or(|at| at.elapsed() > MAX_STALE) {
                    set(Vec::new());
                }
                sleep(BACKOFF.delay(failures)).await;
                failures = failures.saturating_add(1);
            }
        }
    }
}

/// Returns whether a hostname has no address that this machine has a route to.
fn is_out_of_reach(families: &Families, has_route: impl Fn(IpAddr) -> bool) -> bool {
    !families.iter().flatten().flatten().copied().any(has_route)
}

/// Publishes the addresses of both families, in ascending order, whenever one of them has an answer.
async fn publish_changes(context: &Context, hostname: &Hostname, mut families: watch::Receiver<Families>) {
    let is_complete = |families: &Families| families.iter().all(Option::is_some);
    while families.changed().await.is_ok() {
        // If the other family takes longer, it is added later.
        let _ = timeout(RESOLUTION_DELAY, families.wait_for(is_complete)).await;
        let found = families.borrow_and_update().clone();
        let mut addresses: Vec<IpAddr> = found.iter().flatten().flatten().copied().collect();
        // Machines often have no route to IPv6 addresses.
        if addresses.iter().any(|address| has_route(*address)) {
            addresses.retain(|address| has_route(*address));
        } else if !is_complete(&found) {
            continue;
        }
        addresses.sort_unstable();
        addresses.dedup();
        addresses.truncate(MAX_ADDRESSES);
        context.publish(hostname, addresses);
    }
}

impl Context {
    fn new(dns: &Dns, addresses: watch::Sender<Arc<HostAddresses>>) -> Self {
        let file = fs::read(dns.folder.join("resolv.conf")).unwrap_or_default();
        let mut config = servers::configuration(&String::from_utf8_lossy(&file));
        if !dns.servers.is_empty() {
            config.servers =
                dns.servers.iter().map(|server| ServerConf::new(*server, Transport::UdpTcp)).collect();
        }
        // Pods search `NAMESPACE.svc.DOMAIN`, `svc.DOMAIN` and `DOMAIN`.
        let searched = config.options.search.as_slice().iter().map(|name| name.to_string().to_lowercase());
        let search_domains = Vec::from_iter(searched.map(|name| name.trim_end_matches('.').to_owned()));
        let cluster_domains = search_domains
            .iter()
            .filter_map(|name| Some(format!(".{}", name.strip_prefix("svc.")?)))
            .collect();
        Self {
            hosts: HostsFile::new(dns.folder.join("hosts")),
            servers: Server::all(&config),
            cluster_domains,
            search_domains,
            allow_loopback: dns.allow_loopback,
            lookups: FAMILIES.map(|_| Semaphore::new(dns.lookups)),
            addresses,
        }
    }

    fn publish(&self, hostname: &Hostname, addresses: Vec<IpAddr>) {
        self.addresses.send_if_modified(|all| {
            let is_changed = all.0.get(hostname) != Some(&addresses);
            if is_changed {
                tracing::debug!(%hostname, ?addresses, "an external hostname has new addresses");
                if addresses.is_empty() {
                    tracing::warn!(%hostname, "an external hostname has no usable address");
                }
                Arc::make_mut(all).0.insert(hostname.clone(), addresses);
            }
            is_changed
        });
    }

    fn forget_others(&self, wanted: &BTreeSet<Hostname>) {
        self.addresses.send_if_modified(|all| {
            let is_changed = !all.0.keys().all(|hostname| wanted.contains(hostname));
            if is_changed {
                Arc::make_mut(all).0.retain(|hostname, _| wanted.contains(hostname));
            }
            is_changed
        });
    }

    /// Returns the addresses of one family that a hostname has and that may be used, and for how long they are good. That it has none
    /// is an answer, too.
    async fn resolve(&self, hostname: &Hostname, family: Rtype) -> Result<(Vec<IpAddr>, Duration), String> {
        let (names, own) = (self.names(hostname), hostname.to_string());
        let mut listed = self.hosts.addresses(&own);
        // Machines list their own name with an address of loopback, while DNS has one that may be used.
        listed.retain(|address| is_allowed(*address, self.allow_loopback));
        if !listed.is_empty() && names.contains(&own) {
            listed.retain(|address| address.is_ipv6() == (family == Rtype::AAAA));
            return Ok((listed, HOSTS_TTL));
        }
        let mut result = Err("it is a cluster-internal name: use a Service".into());
        for name in names {
            // After a failure, a later name would take the place of the one that is meant.
            let (addresses, ttl) = self.query(&name, family).await?;
            if !addresses.is_empty() {
                return Ok((addresses, ttl));
            }
            result = Ok((addresses, ttl));
        }
        result
    }

    /// Returns the names to ask for, none of which is of the cluster. Domains are searched only for a hostname without a dot.
    fn names(&self, hostname: &Hostname) -> Vec<String> {
        let own = hostname.to_string();
        let is_searched =
            |domain: &&String| !own.contains('.') && !domain.is_empty() && !domain.ends_with("cluster.local");
        let mut names = Vec::from_iter(
            self.search_domains.iter().filter(is_searched).map(|domain| format!("{own}.{domain}")),
        );
        names.push(own);
        names.retain(|name| {
            !self.cluster_domains.iter().any(|domain| format!(".{name}").ends_with(domain.as_str()))
        });
        names
    }

    /// Does the same as [`Self::resolve`] for an absolute name, by DNS alone.
    async fn query(&self, hostname: &str, family: Rtype) -> Result<(Vec<IpAddr>, Duration), String> {
        let name = Name::vec_from_str(hostname).map_err(|error| error.to_string())?;
        let lookups = &self.lookups[usize::from(family == Rtype::AAAA)];
        let _permit = lookups.acquire().await.map_err(|error| error.to_string())?;
        let (mut addresses, ttl) = servers::ask(&self.servers, &name, family).await?;
        addresses.retain(|address| {
            let is_allowed = is_allowed(*address, self.allow_loopback);
            if !is_allowed {
                tracing::warn!(%hostname, %address, "ignored an address that is not external");
            }
            is_allowed
        });
        Ok((addresses, ttl.clamp(MIN_TTL, MAX_TTL)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_name_without_a_dot_is_searched_and_never_in_the_cluster() {
        let context = Context {
            cluster_domains: vec![".k8s.test".into()],
            search_domains: ["a.svc.k8s.test", "svc.k8s.test", "k8s.test", "a.svc.cluster.local", "lan.test"]
                .map(Into::into)
                .into(),
            ..Context::new(&crate::settings::Settings::default().dns, watch::Sender::default())
        };
        let names = |text: &str| context.names(&text.parse().expect("a hostname"));
        assert_eq!(names("nas"), ["nas.lan.test", "nas"]);
        assert_eq!(names("nas.test"), ["nas.test"]);
        assert_eq!(names("db.a.svc.k8s.test"), [""; 0]);
    }

    #[test]
    fn host_with_only_ipv6_addresses_is_out_of_reach_without_a_route_to_them() {
        let [v4, v6] = ["192.0.2.1", "2001:db8::1"].map(|it| Some(vec![it.parse().expect("an address")]));
        let only_v4 = |address: IpAddr| address.is_ipv4();
        assert!(is_out_of_reach(&[Some(Vec::new()), None], |_| true));
        assert!(is_out_of_reach(&[Some(Vec::new()), v6.clone()], only_v4));
        assert!(!is_out_of_reach(&[Some(Vec::new()), v6.clone()], |_| true));
        assert!(!is_out_of_reach(&[v4, v6], only_v4));
    }
}

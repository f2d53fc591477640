//! Resolves external hostnames (GEP-4894) on a thread of its own.
//!
//! A hostname is resolved as soon as a backend has it, and again when its TTL is over. New addresses become endpoints like those
//! of any other change of the configuration, so no request waits for an answer. While there is none, the last good addresses
//! are kept (RFC 8767).

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use domain::base::iana::{Rcode, Rtype};
use domain::base::name::Name;
use domain::rdata::{A, Aaaa};
use domain::resolv::StubResolver;
use domain::resolv::stub::conf::{ResolvConf, ServerConf, Transport};
use postern_common::Backoff;
use postern_config::{Backend, Config, Hostname};
use tokio::runtime;
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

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
    resolver: StubResolver,
    /// The domains of the cluster's own names, each with a dot in front.
    cluster_domains: Vec<String>,
    allow_loopback: bool,
    lookups: Semaphore,
    addresses: watch::Sender<Arc<HostAddresses>>,
}

/// Bounds of the time for which an answer is used, whatever its TTL is.
const MIN_TTL: Duration = Duration::from_secs(1);
const MAX_TTL: Duration = Duration::from_secs(3600);
/// How long it takes to ask again for a hostname without addresses.
const NO_ADDRESS_TTL: Duration = Duration::from_secs(5);
/// The pause after a failure.
const BACKOFF: Backoff = Backoff::new(MIN_TTL, Duration::from_secs(15));
/// How long the last good addresses are used while there is no answer. RFC 8767 suggests one to three days.
const MAX_STALE: Duration = Duration::from_secs(24 * 3600);
/// How long the first configuration waits for addresses.
const FIRST_ANSWERS: Duration = Duration::from_secs(1);
/// The most hostnames that are asked for at the same time.
const MAX_LOOKUPS: usize = 32;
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

/// Resolves a hostname again and again.
async fn follow(context: Arc<Context>, hostname: Hostname) {
    let mut good_at: Option<Instant> = None;
    let mut failures: u32 = 0;
    loop {
        let pause = match context.resolve(&hostname).await {
            Ok((addresses, ttl)) => {
                (good_at, failures) = (Some(Instant::now()), 0);
                context.publish(&hostname, addresses);
                ttl
            }
            Err(error) => {
                // One warning for each outage.
                if failures == 0 {
                    tracing::warn!(%hostname, error, "cannot resolve an external hostname, will retry");
                }
                if good_at.is_none_or(|at| at.elapsed() > MAX_STALE) {
                    context.publish(&hostname, Vec::new());
                }
                let pause = BACKOFF.delay(failures);
                failures = failures.saturating_add(1);
                pause
            }
        };
        sleep(pause).await;
    }
}

impl Context {
    fn new(dns: &Dns, addresses: watch::Sender<Arc<HostAddresses>>) -> Self {
        let mut config = ResolvConf::default();
        if let Some(server) = dns.server {
            config.servers = vec![ServerConf::new(server, Transport::UdpTcp)];
        }
        // Pods search `NAMESPACE.svc.DOMAIN`, `svc.DOMAIN` and `DOMAIN`.
        let searched = config.options.search.as_slice().iter().map(|name| name.to_string().to_lowercase());
        let cluster_domains = searched
            .filter_map(|name| Some(format!(".{}", name.trim_end_matches('.').strip_prefix("svc.")?)))
            .collect();
        Self {
            resolver: StubResolver::from_conf(config),
            cluster_domains,
            allow_loopback: dns.allow_loopback,
            lookups: Semaphore::new(MAX_LOOKUPS),
            addresses,
        }
    }

    fn publish(&self, hostname: &Hostname, addresses: Vec<IpAddr>) {
        self.addresses.send_if_modified(|all| {
            let is_changed = all.0.get(hostname) != Some(&addresses);
            if is_changed {
                tracing::debug!(%hostname, ?addresses, "an external hostname has new addresses");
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

    /// Returns the addresses of a hostname in ascending order, and for how long they are good. That it has none is an answer,
    /// too.
    async fn resolve(&self, hostname: &Hostname) -> Result<(Vec<IpAddr>, Duration), String> {
        let dotted = format!(".{hostname}");
        if self.cluster_domains.iter().any(|domain| dotted.ends_with(domain.as_str())) {
            return Err("it is a name of the cluster: use a Service".into());
        }
        // The name is absolute: no domain is searched, and /etc/hosts is not read.
        let name = Name::vec_from_str(&hostname.to_string()).map_err(|error| error.to_string())?;
        let _permit = self.lookups.acquire().await.map_err(|error| error.to_string())?;
        // Some servers answer for one of the two only.
        let (mut addresses, ttl) =
            match tokio::join!(self.look_up(&name, Rtype::A), self.look_up(&name, Rtype::AAAA),) {
                (Ok((mut v4, one)), Ok((v6, other))) => {
                    v4.extend(v6);
                    (v4, one.min(other))
                }
                (Ok(found), Err(_)) | (Err(_), Ok(found)) if !found.0.is_empty() => found,
                (Err(error), _) | (_, Err(error)) => return Err(error),
            };
        addresses.retain(|address| {
            let is_allowed = is_allowed(*address, self.allow_loopback);
            if !is_allowed {
                tracing::warn!(%hostname, %address, "ignored an address that is not external");
            }
            is_allowed
        });
        // Machines often have no route to IPv6 addresses.
        if addresses.iter().any(|address| has_route(*address)) {
            addresses.retain(|address| has_route(*address));
        }
        addresses.sort_unstable();
        addresses.dedup();
        addresses.truncate(MAX_ADDRESSES);
        Ok((addresses, ttl))
    }

    async fn look_up(&self, name: &Name<Vec<u8>>, kind: Rtype) -> Result<(Vec<IpAddr>, Duration), String> {
        let answer = self.resolver.query((name, kind)).await.map_err(|error| error.to_string())?;
        match answer.header().rcode() {
            Rcode::NOERROR | Rcode::NXDOMAIN => {}
            code => return Err(format!("the DNS server answers {code}")),
        }
        let (mut addresses, mut ttl) = (Vec::new(), MAX_TTL);
        for record in answer.answer().map_err(|error| error.to_string())? {
            let record = record.map_err(|error| error.to_string())?;
            ttl = ttl.min(record.ttl().into_duration());
            if let Ok(Some(a)) = record.to_record::<A>() {
                addresses.push(a.data().addr().into());
            } else if let Ok(Some(aaaa)) = record.to_record::<Aaaa>() {
                addresses.push(aaaa.data().addr().into());
            }
        }
        let ttl = if addresses.is_empty() { NO_ADDRESS_TTL } else { ttl.max(MIN_TTL) };
        Ok((addresses, ttl))
    }
}

/// Returns whether an address may be used. Whoever controls the DNS of a hostname must not reach what trusts this machine or
/// its link, such as a cloud's metadata service.
fn is_allowed(address: IpAddr, allow_loopback: bool) -> bool {
    let address = address.to_canonical();
    let is_link_local = match address {
        IpAddr::V4(v4) => v4.is_link_local() || v4.is_broadcast(),
        IpAddr::V6(v6) => v6.is_unicast_link_local(),
    };
    let is_external = !is_link_local && !address.is_unspecified() && !address.is_multicast();
    is_external && (allow_loopback || !address.is_loopback())
}

/// Returns whether the machine has a route to an address. Connecting a UDP socket sends nothing.
fn has_route(address: IpAddr) -> bool {
    let any: IpAddr = match address {
        IpAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        IpAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    UdpSocket::bind((any, 0)).and_then(|socket| socket.connect((address, 53))).is_ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// This test opens no socket, so that a broken guard cannot send anything to these addresses.
    #[test]
    fn link_local_and_other_special_addresses_are_never_allowed() {
        let allowed = |text: &str| [false, true].map(|it| is_allowed(text.parse().expect("an address"), it));
        for text in [
            "169.254.169.254",
            "::ffff:169.254.169.254",
            "fe80::1",
            "0.0.0.0",
            "::",
            "224.0.0.1",
            "255.255.255.255",
        ] {
            assert_eq!(allowed(text), [false, false], "{text}");
        }
        assert_eq!(
            ["127.0.0.1", "::1", "192.0.2.1"].map(allowed),
            [[false, true], [false, true], [true, true]]
        );
    }
}

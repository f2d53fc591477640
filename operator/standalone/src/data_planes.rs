//! Runs one data plane per Gateway, started and drained as Gateways come and go, and replaced when its settings change.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::mem;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use postern_config::access::SourceRanges;
use postern_config::{Config, ObjectKey, Port, SharedMap};
use postern_dataplane::{
    AccessLogOutput, Applied, Binds, Challenges, DrainingSocket, Location, OpenRequests, Options, Plane,
    ProcessBudgets, Settings, own_cgroups,
};
use postern_output::notice::Notice;
use postern_translate::{Plan, Variables};
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::addresses::{Addresses, PortConflict};
use super::poller::Trigger;
use super::reach::{self, Reach};
use super::state_folder::sessions::SessionKeys;

/// How long open requests may take when a Gateway is removed or `serve` stops, unless `drainSeconds` applies.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(20);
/// How long connections may stay open after `serve` has closed its ports. It is short, because a restarted `serve` cannot start
/// before the old process has ended.
const CLOSING_TIMEOUT: Duration = Duration::from_secs(1);
/// How often a shutdown checks whether the last requests have ended.
const IDLE_INTERVAL: Duration = Duration::from_millis(10);
/// A shutdown closes the ports once the open requests have all ended within this time. Requests that are so short can finish
/// after the ports have closed.
const QUICK: Duration = Duration::from_millis(500);
/// The extra time at shutdown for the last log lines and spans.
const LAST_RECORDS: Duration = Duration::from_millis(400);
/// How often to check whether the machine has got an address that a Gateway waits for.
const ADDRESS_INTERVAL: Duration = Duration::from_secs(1);

/// Gets whole lines of a Gateway's access log, on the thread that writes the log.
pub type LogReader = Arc<dyn Fn(&ObjectKey, &[u8]) + Send + Sync>;

/// The running data planes by Gateway.
pub struct DataPlanes {
    planes: BTreeMap<ObjectKey, Running>,
    /// The drain tasks of the data planes that are removed or replaced.
    draining: JoinSet<()>,
    /// The open requests of removed or replaced data planes, each with its drain deadline. A shutdown adds those of the running
    /// ones.
    retired: Vec<(Arc<OpenRequests>, Instant)>,
    /// Tells all drains that the shutdown has waited long enough.
    cutoff: watch::Sender<bool>,
    /// The UDP sockets that draining HTTP/3 connections of removed Gateways still hold.
    left_sockets: Vec<DrainingSocket>,
    /// The tasks that wait for addresses that the machine lacks.
    awaited_addresses: JoinSet<()>,
    budgets: ProcessBudgets,
    trigger: Trigger,
    addresses: Addresses,
    is_dev: bool,
    access_log: bool,
    log_reader: Option<LogReader>,
    location: Location,
    session_keys: Option<SessionKeys>,
    challenges: Option<Arc<Challenges>>,
}

/// A data plane, with what it was started with.
struct Running {
    plane: Plane,
    variables: Variables,
    source_ranges: Vec<String>,
    drain: Duration,
}

/// The result of applying the Gateways' configurations to the data planes.
pub struct AppliedPlans {
    /// What each data plane opened, by Gateway.
    pub applied: BTreeMap<ObjectKey, Applied>,
    /// Ports for which another Gateway has the address.
    pub conflicts: Vec<PortConflict>,
    /// The ports of HTTP/3 that could not be opened, and why. TCP works without them, so `applied` does not count them as failed.
    pub without_http3: BTreeMap<ObjectKey, BTreeMap<Port, String>>,
    /// How many of the failed ports lack the address that their Gateway asks for.
    pub without_address: usize,
    /// Warnings about the additional addresses that Gateways request and do not get.
    pub unserved: Vec<Notice>,
    /// Whether all listener ports are open, apart from those that only wait for a draining socket to release their address.
    pub is_ready: bool,
}

impl DataPlanes {
    /// Creates an empty set, whose data planes will be in this zone. `trigger` is used when an awaited address becomes free.
    pub fn new(
        addresses: Addresses,
        is_dev: bool,
        access_log: bool,
        zone: Option<String>,
        trigger: Trigger,
    ) -> Self {
        let location = zone.map_or(Location::Unknown, Location::Zone);
        Self {
            planes: BTreeMap::new(),
            draining: JoinSet::new(),
            retired: Vec::new(),
            cutoff: watch::Sender::new(false),
            left_sockets: Vec::new(),
            awaited_addresses: JoinSet::new(),
            budgets: ProcessBudgets::default(),
            trigger,
            addresses,
            is_dev,
            access_log,
            log_reader: None,
            location,
            session_keys: None,
            challenges: None,
        }
    }

    /// Passes the access logs of all data planes to a reader, whether or not they are printed.
    pub fn with_log_reader(self, log_reader: Option<LogReader>) -> Self {
        Self { log_reader, ..self }
    }

    /// Gives all data planes the session keys of `--state` and the challenges of `--acme`.
    pub fn with_state(self, session_keys: Option<SessionKeys>, challenges: Option<Arc<Challenges>>) -> Self {
        Self { session_keys, challenges, ..self }
    }

    /// Applies each Gateway's configuration, with its addresses and source ranges from `reaches`. Data planes that are replaced,
    /// or whose Gateway is gone, are drained in the background.
    ///
    /// Fails if a thread cannot be started, or a data plane does not take its settings.
    pub(super) async fn apply(
        &mut self,
        plans: &SharedMap<ObjectKey, Plan>,
        reaches: &BTreeMap<ObjectKey, Reach>,
    ) -> io::Result<AppliedPlans> {
        let gone = Vec::from_iter(self.planes.extract_if(.., |gateway, _| !plans.contains_key(gateway)));
        for (_, running) in gone {
            // The ports close at once, because a Gateway that replaces this one needs the addresses.
            running.plane.close_ports().await;
            self.left_sockets.extend(running.plane.draining_sockets().await);
            self.retire(running);
        }
        let conflicts = self.assign(plans, reaches).await;
        let mut applied = BTreeMap::<_, Applied>::new();
        for (gateway, plan) in plans {
            let ranges = &reaches[gateway].source_ranges;
            if self
                .planes
                .get(gateway)
                .is_none_or(|it| it.variables != plan.variables || it.source_ranges != *ranges)
            {
                let mut next = self.start(gateway, &plan.variables, ranges)?;
                if let Some(previous) = self.planes.remove(gateway) {
                    previous.plane.hand_over(&mut next.plane).await;
                    self.retire(previous);
                }
                self.planes.insert(gateway.clone(), next);
            }
            let plane = &self.planes[gateway].plane;
            // `offset` is added to each port that has no assigned address. `u16::MAX` overflows every port number, so those ports
            // stay closed.
            let overrides = self.addresses.for_gateway(gateway);
            plane.rebind(Binds { overrides, offset: u16::MAX, ..Binds::default() }).await;
            applied.insert(gateway.clone(), plane.apply(self.config(gateway, plan)).await);
        }
        let (mut without_http3, mut is_ready) = (BTreeMap::new(), true);
        // The draining sockets are listed before the second attempt below. Otherwise one could block a port and then close before
        // it is listed, and no reload would open that port.
        let sockets = self.draining_sockets().await;
        // A second attempt: an address that moves between Gateways may have become free only after its new Gateway tried it.
        for (gateway, plan) in plans {
            if let Some(result) = applied.get_mut(gateway).filter(|result| !result.failed.is_empty()) {
                *result = self.planes[gateway].plane.apply(self.config(gateway, plan)).await;
                let delayed = self.retry_after_drains(gateway, result, &sockets);
                let ports = plan.config.http3_offers().ports().into_iter().map(Port::udp);
                let failed = BTreeMap::from_iter(ports.filter_map(|port| result.failed.remove_entry(&port)));
                without_http3.insert(gateway.clone(), failed);
                is_ready &= result.failed.keys().all(|port| delayed.contains(port));
            }
        }
        let without_address = self.await_addresses(&mut applied, reaches);
        let unserved = applied
            .iter()
            .filter(|(gateway, it)| it.open.keys().any(|port| self.addresses.follows_gateway(gateway, *port)))
            .filter_map(|(gateway, _)| reaches[gateway].unserved(gateway))
            .collect();
        Ok(AppliedPlans { applied, conflicts, without_http3, without_address, unserved, is_ready })
    }

    /// Assigns the addresses. Closes the ports of each Gateway whose address changes, since open ports would stay where they are.
    async fn assign(
        &mut self,
        plans: &SharedMap<ObjectKey, Plan>,
        reaches: &BTreeMap<ObjectKey, Reach>,
    ) -> Vec<PortConflict> {
        let ports = |(gateway, plan): (&ObjectKey, &Plan)| {
            let ports = plan.config.listeners.values().map(|listener| listener.port);
            BTreeSet::from_iter(ports.map(|port| (gateway.clone(), port)))
        };
        let wanted = plans.iter().flat_map(ports).collect();
        let requested = reaches.iter().filter_map(|(gateway, reach)| Some((gateway.clone(), reach.ip()?)));
        let before = Vec::from_iter(self.planes.keys().map(|gateway| self.addresses.for_gateway(gateway)));
        let conflicts = self.addresses.assign(&wanted, &requested.collect());
        for ((gateway, running), mut before) in self.planes.iter().zip(before) {
            let now = self.addresses.for_gateway(gateway);
            before.retain(|port, _| wanted.contains(&(gateway.clone(), *port)));
            if before.iter().any(|(port, address)| now.get(port) != Some(address)) {
                running.plane.close_ports().await;
            }
        }
        conflicts
    }

    /// Counts the ports that failed because the machine lacks their Gateway's address, and explains that in their messages.
    /// Triggers a reload when the address appears, since a VPN may come up after `serve` has started.
    fn await_addresses(
        &mut self,
        applied: &mut BTreeMap<ObjectKey, Applied>,
        reaches: &BTreeMap<ObjectKey, Reach>,
    ) -> usize {
        let (mut count, mut missing) = (0, BTreeSet::new());
        for (gateway, Applied { failed, .. }) in applied {
            for (port, why) in
                failed.iter_mut().filter(|(port, _)| self.addresses.follows_gateway(gateway, **port))
            {
                let Some(obstacle) = reaches[gateway].obstacle(gateway, *port) else { continue };
                *why = obstacle;
                count += 1;
                missing.extend(reaches[gateway].ip());
            }
        }
        self.awaited_addresses = JoinSet::new();
        for ip in missing {
            let trigger = self.trigger.clone();
            self.awaited_addresses.spawn(async move {
                while reach::probe(ip).is_err() {
                    sleep(ADDRESS_INTERVAL).await;
                }
                trigger.reload();
            });
        }
        count
    }

    async fn draining_sockets(&mut self) -> Vec<DrainingSocket> {
        self.left_sockets.retain(|socket| !socket.is_closed());
        let mut sockets = self.left_sockets.clone();
        for running in self.planes.values() {
            sockets.extend(running.plane.draining_sockets().await);
        }
        sockets
    }

    /// Returns the ports that failed to open because one of the draining `sockets` still has their address. Puts that reason into
    /// their error messages, and triggers a reload when such a socket closes.
    fn retry_after_drains(
        &self,
        gateway: &ObjectKey,
        applied: &mut Applied,
        sockets: &[DrainingSocket],
    ) -> BTreeSet<Port> {
        let (addresses, mut delayed) = (self.addresses.for_gateway(gateway), BTreeSet::new());
        for (port, why) in &mut applied.failed {
            // HTTP/3 has the address of its TCP port.
            let Some(&address) = addresses.get(port).or(applied.open.get(&Port::from(port.number))) else {
                continue;
            };
            for socket in sockets {
                let Some(delay) = socket.delays(*port, address) else { continue };
                *why = delay;
                delayed.insert(*port);
                let (socket, trigger) = (socket.clone(), self.trigger.clone());
                tokio::spawn(async move {
                    socket.closed().await;
                    trigger.reload();
                });
            }
        }
        delayed
    }

    /// Returns the metrics of each data plane by Gateway.
    pub fn metrics(&self) -> Vec<(String, String)> {
        self.planes.iter().map(|(gateway, it)| (gateway.to_string(), it.plane.metrics())).collect()
    }

    /// Returns the addresses of the endpoints that are down, by Gateway and backend.
    pub fn unhealthy(&self) -> BTreeMap<(ObjectKey, String), Vec<String>> {
        let mut all = BTreeMap::new();
        for (gateway, running) in &self.planes {
            for (backend, endpoints) in running.plane.unhealthy() {
                all.insert(
                    (gateway.clone(), backend.to_string()),
                    endpoints.iter().map(ToString::to_string).collect(),
                );
            }
        }
        all
    }

    /// Returns a future that waits, during a shutdown, until no slow request is open. The ports stay open meanwhile, because
    /// `serve` has no other replica to take new clients. The wait ends before the drain deadline, so that late requests can still
    /// finish.
    pub fn await_slow_requests(&mut self) -> impl Future<Output = ()> + use<> {
        let now = Instant::now();
        self.retired
            .extend(self.planes.values().map(|it| (Arc::new(it.plane.open_requests()), now + it.drain)));
        let closing = |end: &Instant| now + open_time(end.saturating_duration_since(now));
        let all = Vec::from_iter(self.retired.iter().map(|(open, end)| (Arc::clone(open), closing(end))));
        for (open, end) in &all {
            // The shutdown does not wait for a forwarded connection that has been silent for a while. That period has to be
            // shorter than the time for which the ports stay open.
            open.ignore_silent(end.saturating_duration_since(now).max(CLOSING_TIMEOUT) * 3 / 4);
        }
        async move {
            // A busy server is never without requests, so each round waits only for those that are open when it begins. Slow
            // requests may start during a long round, so the loop ends only after a short one.
            loop {
                let began = Instant::now();
                let waits =
                    all.iter().map(|(open, end)| timeout(end.saturating_duration_since(began), open.ended()));
                join_all(waits).await;
                if began.elapsed() < QUICK {
                    return;
                }
            }
        }
    }

    /// Closes the ports, and waits for the open requests until the drain timeout. Other connections then get a moment to end.
    pub async fn close(&mut self) {
        for Running { plane, drain, .. } in mem::take(&mut self.planes).into_values() {
            self.start_drain(plane, drain + CLOSING_TIMEOUT);
        }
        let drained = async { while self.draining.join_next().await.is_some() {} };
        let ended = async {
            // A connection that had sent half of a request when its port closed can still complete it.
            let mut last_busy = Instant::now();
            while last_busy.elapsed() < CLOSING_TIMEOUT {
                if self.retired.iter().any(|(open, end)| Instant::now() < *end && !open.is_idle()) {
                    last_busy = Instant::now();
                }
                sleep(IDLE_INTERVAL).await;
            }
            self.cutoff.send_replace(true);
            sleep(LAST_RECORDS).await;
        };
        tokio::select! {
            () = drained => {}
            () = ended => {}
        }
    }

    /// Drains a data plane in the background, for this time or until a shutdown stops waiting.
    fn start_drain(&mut self, plane: Plane, time: Duration) {
        let mut cutoff = self.cutoff.subscribe();
        self.draining
            .spawn(plane.drain_until(time, async move { _ = cutoff.wait_for(|is_due| *is_due).await }));
    }

    /// Returns a Gateway's configuration with its session keys. The keys stay out of `plan`, which the admin endpoint shows.
    fn config(&self, gateway: &ObjectKey, plan: &Plan) -> Arc<Config> {
        match &self.session_keys {
            Some(keys) => keys.add_to(gateway, &plan.config),
            None => Arc::clone(&plan.config),
        }
    }

    /// Starts a data plane that has no ports yet.
    fn start(
        &self,
        gateway: &ObjectKey,
        variables: &Variables,
        source_ranges: &[String],
    ) -> io::Result<Running> {
        let access_log = match self.log_reader.clone() {
            Some(reader) => AccessLogOutput::Writer(Box::new(Tap {
                gateway: gateway.clone(),
                reader,
                prints: self.access_log,
            })),
            None if self.access_log => AccessLogOutput::Stdout,
            None => AccessLogOutput::Off,
        };
        let mut settings = Settings {
            source_ranges: SourceRanges::new(source_ranges).map_err(io::Error::other)?,
            route_header: self.is_dev,
            name_hosts: self.is_dev,
            advertise_bound_ports: true,
            redirect_to_bound_ports: !self.addresses.is_production,
            location: self.location.clone(),
            challenges: self.challenges.clone(),
            reset_secret: self.session_keys.as_ref().map(SessionKeys::reset_secret),
            access_log,
            cgroups: own_cgroups(),
            shares_cgroups: true,
            ..Settings::default()
        };
        Options::from_variables(variables).map_err(io::Error::other)?.apply(&mut settings);
        let is_chosen = variables.iter().any(|(name, _)| *name == "POSTERN_DRAIN");
        let drain = if is_chosen { settings.drain } else { DRAIN_TIMEOUT };
        Ok(Running {
            plane: Plane::start_in(Some(&self.budgets), settings)?,
            variables: variables.clone(),
            source_ranges: source_ranges.into(),
            drain,
        })
    }

    fn retire(&mut self, Running { plane, drain, .. }: Running) {
        while self.draining.try_join_next().is_some() {}
        self.retired.retain(|(open, _)| !open.is_gone());
        self.retired.push((Arc::new(plane.open_requests()), Instant::now() + drain));
        self.start_drain(plane, drain);
    }
}

/// The destination of an access log that has a reader.
struct Tap {
    gateway: ObjectKey,
    reader: LogReader,
    /// Whether the log also goes to standard output.
    prints: bool,
}

impl Write for Tap {
    fn write(&mut self, lines: &[u8]) -> io::Result<usize> {
        (self.reader)(&self.gateway, lines);
        if self.prints {
            io::stdout().write_all(lines)?;
        }
        Ok(lines.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        if self.prints { io::stdout().flush() } else { Ok(()) }
    }
}

/// Returns how long the ports may stay open during a drain of this length. New clients are refused for the rest of the drain,
/// which is its second half, but at most half of `DRAIN_TIMEOUT`.
fn open_time(drain: Duration) -> Duration {
    drain.saturating_sub(drain.min(DRAIN_TIMEOUT) / 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_drain_closes_the_ports_for_no_longer_than_the_default_one() {
        assert_eq!([4, 20, 240].map(|drain| open_time(Duration::from_secs(drain)).as_secs()), [2, 10, 230]);
    }
}

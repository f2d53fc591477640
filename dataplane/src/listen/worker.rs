//! Worker threads. Each has a single-threaded runtime and serves its connections until they close.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::{Duration, Instant};

use futures::future::BoxFuture;
use pingora_runtime::NoStealRuntime;
use postern_common::lock;
use postern_config::{Port, Transport};
use socket2::Socket;
use tokio::net::TcpStream;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::{runtime, task};

use super::accept::{Accepted, Acceptor, serve};
use crate::backend;
use crate::layer4::udp;
use crate::net::{Drain, Drainer};
use crate::state::{Shared, local};
use crate::telemetry::flush;
use crate::telemetry::traces::flush_spans;

/// All workers, as seen by the control side. The default has none.
#[derive(Default)]
pub(crate) struct Workers {
    handles: Arc<[WorkerHandle]>,
    threads: Option<NoStealRuntime>,
    /// The worker that gets the first socket of the next port.
    next: AtomicUsize,
}

/// The shared side of a worker: its command channel, its load and its connections.
pub(crate) struct WorkerHandle {
    commands: mpsc::UnboundedSender<Command>,
    /// Connections it serves, and those handed over to it that it has not picked up yet.
    load: AtomicUsize,
    /// Tasks of its connections. Locked twice per connection, never per request.
    tasks: Mutex<HashMap<u64, ConnectionTask, foldhash::fast::RandomState>>,
    next_id: AtomicU64,
    /// Tells the tasks of UDP ports that another configuration is in force.
    new_config: Arc<Notify>,
    /// Whether it looks after its connections to endpoints. It begins with a connection from a client, and stops when none is left.
    is_sweeping: AtomicBool,
    sweeps_needed: Notify,
}

/// The task that serves a connection.
#[derive(Clone)]
pub(crate) struct ConnectionTask {
    pub(crate) peer: SocketAddr,
    /// The listener port.
    pub(crate) port: u16,
    pub(crate) since: Instant,
    /// That of its port.
    drain: Drain,
    task: task::AbortHandle,
}

/// A command to a worker.
enum Command {
    /// Serve what arrives at this socket.
    Listen { port: Port, socket: Socket, drain: Drain },
    /// Take nothing new for a port whose drain has started, and confirm once the socket is closed.
    Close { port: Port, drain: Drain, closed: oneshot::Sender<()> },
    /// Serve a connection accepted by another worker.
    Serve(Accepted),
    /// End what endpoints were used for that left the configuration.
    Sweep,
    #[cfg(test)]
    Panic,
}

/// A worker's view of itself and the other workers.
#[derive(Clone)]
pub(crate) struct WorkerContext {
    shared: Arc<Shared>,
    handles: Arc<[WorkerHandle]>,
    index: usize,
}

/// How often expired connections to endpoints are closed.
const POOL_SWEEP_INTERVAL: Duration = Duration::from_secs(5);
/// A worker keeps a connection that it accepts unless it has more than the least loaded one by one in so many. Handing over costs a
/// wake-up, and among many connections one more makes no difference.
const IMBALANCE: usize = 8;

impl Workers {
    /// Starts `count` workers, at least one. Fails if the operating system refuses their threads or files.
    pub(crate) fn start(count: usize, shared: &Arc<Shared>) -> io::Result<Self> {
        let count = count.max(1);
        let threads = NoStealRuntime::new(count, "postern-worker", Default::default(), Default::default());
        // pingora starts all threads at the first use, and reports a failure only with a panic, which names the cause.
        catch_unwind(AssertUnwindSafe(|| threads.get_runtime_at(0)))
            .map_err(|_| io::Error::other(format!("cannot start {count} worker threads")))?;
        let (senders, receivers): (Vec<_>, Vec<_>) = (0..count).map(|_| mpsc::unbounded_channel()).unzip();
        let handles: Arc<[_]> = senders.into_iter().map(WorkerHandle::new).collect();
        for (index, commands) in receivers.into_iter().enumerate() {
            let context = WorkerContext { shared: Arc::clone(shared), handles: Arc::clone(&handles), index };
            threads.get_runtime_at(index).spawn(run(context, commands));
        }
        Ok(Self { handles, threads: Some(threads), next: AtomicUsize::new(0) })
    }

    /// Returns the number of workers.
    pub(crate) fn count(&self) -> usize {
        self.handles.len()
    }

    /// Returns the runtime of a worker, for tasks that send requests to backends and belong to no connection.
    pub(crate) fn runtime(&self) -> Option<&runtime::Handle> {
        self.threads.as_ref().map(|threads| threads.get_runtime_at(self.count() - 1))
    }

    /// Returns the runtime and the context of each worker.
    pub(super) fn each(&self, shared: &Arc<Shared>) -> Vec<(&runtime::Handle, WorkerContext)> {
        let Some(threads) = &self.threads else { return Vec::new() };
        let context =
            |index| WorkerContext { shared: Arc::clone(shared), handles: Arc::clone(&self.handles), index };
        (0..self.count()).map(|index| (threads.get_runtime_at(index), context(index))).collect()
    }

    /// Returns the open connections of clients.
    pub(crate) fn connections(&self) -> Vec<ConnectionTask> {
        self.handles.iter().flat_map(|worker| Vec::from_iter(worker.tasks().values().cloned())).collect()
    }

    /// Gives each socket to another worker. Ports with fewer sockets than there are workers take turns.
    pub(crate) fn listen(&self, port: Port, sockets: Vec<Socket>, drainer: &Drainer) {
        let first = self.next.fetch_add(sockets.len(), Relaxed) % self.count().max(1);
        for (worker, socket) in self.handles.iter().cycle().skip(first).zip(sockets) {
            worker.send(Command::Listen { port, socket, drain: drainer.drain() });
        }
    }

    /// Returns when no worker takes anything new for the port anymore. The drain of the port must have started.
    pub(crate) async fn close(&self, port: Port, drain: Drain) {
        let all = self.handles.iter().map(|worker| {
            let (closed, wait) = oneshot::channel();
            worker.send(Command::Close { port, drain: drain.clone(), closed });
            wait
        });
        futures::future::join_all(all.collect::<Vec<_>>()).await;
    }

    /// Ends what endpoints were used for that left the configuration: pooled connections and UDP sessions.
    pub(crate) fn sweep(&self) {
        self.handles.iter().for_each(|worker| worker.send(Command::Sweep));
    }
}

impl Drop for Workers {
    /// Stops the workers, whatever they are doing, and joins their threads.
    fn drop(&mut self) {
        if let Some(threads) = self.threads.take() {
            threads.shutdown_timeout(Duration::ZERO);
        }
    }
}

impl WorkerHandle {
    fn new(commands: mpsc::UnboundedSender<Command>) -> Self {
        Self {
            commands,
            load: AtomicUsize::new(0),
            tasks: Mutex::default(),
            next_id: AtomicU64::new(0),
            new_config: Arc::default(),
            is_sweeping: AtomicBool::new(false),
            sweeps_needed: Notify::new(),
        }
    }

    fn send(&self, command: Command) {
        // The channel is closed once the worker has stopped.
        let _ = self.commands.send(command);
    }

    fn tasks(&self) -> MutexGuard<'_, HashMap<u64, ConnectionTask, foldhash::fast::RandomState>> {
        lock(&self.tasks)
    }

    /// Aborts the remaining connections of a drain.
    fn abort_connections(&self, drain: &Drain) {
        let left = |it: &ConnectionTask| it.drain.is_same(drain).then(|| it.task.clone());
        // Collected first: a task that ends removes itself from the map.
        let left: Vec<_> = self.tasks().values().filter_map(left).collect();
        left.iter().for_each(task::AbortHandle::abort);
    }
}

impl WorkerContext {
    pub(crate) fn shared(&self) -> &Arc<Shared> {
        &self.shared
    }

    fn handle(&self) -> &WorkerHandle {
        &self.handles[self.index]
    }

    /// Serves what arrives at the socket of a port, until the drain has started.
    ///
    /// Fails if the socket cannot be watched.
    fn listen(&self, port: Port, socket: Socket, drain: Drain) -> io::Result<task::JoinHandle<()>> {
        Ok(match port.transport {
            Transport::Tcp => task::spawn(Acceptor::new(port.number, socket, drain, self.clone())?.run()),
            Transport::Udp => {
                let (shared, new_config) = (Arc::clone(&self.shared), Arc::clone(&self.handle().new_config));
                task::spawn(udp::Receiver::new(port.number, socket.into(), drain, shared, new_config)?.run())
            }
        })
    }

    /// Serves a connection here, or on the least loaded worker.
    pub(crate) fn dispatch(&self, accepted: Accepted) {
        let load = |worker: &WorkerHandle| worker.load.load(Relaxed);
        let least_loaded = self.handles.iter().min_by_key(|worker| load(worker)).unwrap_or(self.handle());
        let least = load(least_loaded);
        if load(self.handle()) > least + least / IMBALANCE {
            least_loaded.load.fetch_add(1, Relaxed);
            return least_loaded.send(Command::Serve(accepted));
        }
        self.handle().load.fetch_add(1, Relaxed);
        self.spawn(accepted);
    }

    /// Spawns the task of a connection that is already counted in the load.
    fn spawn(&self, Accepted { tcp, client, port, drain, permit }: Accepted) {
        let Ok(tcp) = TcpStream::from_std(tcp) else {
            self.handle().load.fetch_sub(1, Relaxed);
            return;
        };
        self.register(client, port, drain.clone(), |guard, since| {
            task::spawn(async move {
                serve(Arc::clone(guard.context.shared()), tcp, &client, port, drain, since.into()).await;
                drop((guard, permit));
            })
        });
    }

    /// Spawns the task of a QUIC connection, which stays with the worker of its endpoint.
    pub(super) fn adopt(&self, peer: SocketAddr, port: u16, drain: Drain, serving: BoxFuture<'static, ()>) {
        self.handle().load.fetch_add(1, Relaxed);
        self.register(peer, port, drain, |guard, _| {
            task::spawn(async move {
                serving.await;
                drop(guard);
            })
        });
    }

    /// Enters the task that `spawn` starts into this worker's books.
    fn register(
        &self,
        peer: SocketAddr,
        port: u16,
        drain: Drain,
        spawn: impl FnOnce(ConnectionGuard, Instant) -> task::JoinHandle<()>,
    ) {
        let id = self.handle().next_id.fetch_add(1, Relaxed);
        if !self.handle().is_sweeping.load(Relaxed) {
            self.handle().is_sweeping.store(true, Relaxed);
            self.handle().sweeps_needed.notify_one();
        }
        let since = Instant::now();
        let task = spawn(ConnectionGuard { context: self.clone(), id }, since).abort_handle();
        // The task runs on this thread, so it cannot have ended yet.
        self.handle().tasks().insert(id, ConnectionTask { peer, port, since, drain, task });
    }
}

/// Removes a connection from its worker's books when it ends.
struct ConnectionGuard {
    context: WorkerContext,
    id: u64,
}

impl Drop for ConnectionGuard {
    fn drop(&mut self) {
        self.context.handle().load.fetch_sub(1, Relaxed);
        self.context.handle().tasks().remove(&self.id);
    }
}

/// Runs a worker until it is stopped.
async fn run(context: WorkerContext, mut commands: mpsc::UnboundedReceiver<Command>) {
    context.shared.metrics.register_thread();
    let _thread_state = ThreadState(&context.shared);
    let mut ports: HashMap<Port, task::JoinHandle<()>> = HashMap::new();
    task::spawn(sweep_while_busy(context.clone()));
    task::spawn(flush_telemetry(Arc::clone(&context.shared)));
    let mut calls = context.shared.dialer.connections.calls();
    loop {
        tokio::select! {
            command = commands.recv() => match command {
                Some(command) => surviving(|| execute(command, &context, &mut ports)),
                None => break,
            },
            _ = calls.changed() => surviving(backend::close_unused),
        }
    }
}

/// Runs one step of a loop that has to outlive a panic. Without its loop of commands, a worker would go on accepting connections,
/// but lose those that are handed over to it, and abort none at the end of a drain.
fn surviving(step: impl FnOnce()) {
    if catch_unwind(AssertUnwindSafe(step)).is_err() {
        tracing::error!("a worker continues after a panic");
    }
}

/// Carries out a command. `ports` has the tasks that accept for this worker.
fn execute(command: Command, context: &WorkerContext, ports: &mut HashMap<Port, task::JoinHandle<()>>) {
    match command {
        Command::Listen { port, socket, drain } => match context.listen(port, socket, drain) {
            Ok(task) => _ = ports.insert(port, task),
            Err(error) => tracing::error!(%port, %error, "worker cannot serve the port"),
        },
        Command::Close { port, drain, closed } => {
            let task = ports.remove(&port);
            let context = context.clone();
            task::spawn(async move {
                // Ends soon, because the drain of the port has started.
                if let Some(task) = task {
                    let _ = task.await;
                }
                // The receiver is gone if the plane was dropped meanwhile.
                let _ = closed.send(());
                drain.deadline_elapsed().await;
                context.handle().abort_connections(&drain);
            });
        }
        Command::Serve(accepted) => context.spawn(accepted),
        Command::Sweep => {
            context.handle().new_config.notify_waiters();
            sweep_pool(&context.shared);
        }
        #[cfg(test)]
        Command::Panic => panic!("a test asks for it"),
    }
}

/// Gives up what a worker's thread holds. The runtime drops it on that thread, before it stops watching sockets.
struct ThreadState<'a>(&'a Shared);

impl Drop for ThreadState<'_> {
    fn drop(&mut self) {
        backend::clear();
        local::release();
        self.0.access_log.flush();
        flush_spans(&self.0.spans);
    }
}

/// Closes this worker's connections to endpoints that have expired or left the configuration, and drops its references to the state.
fn sweep_pool(shared: &Shared) {
    local::release();
    let state = shared.state.load();
    backend::sweep(&shared.settings.limits, |key| state.has_endpoint(key.address, key.tls));
}

/// Sweeps the pool at intervals, as long as there may be anything in it.
async fn sweep_while_busy(context: WorkerContext) {
    let (handle, to_endpoints) = (context.handle(), context.shared.dialer.connections.open());
    loop {
        handle.sweeps_needed.notified().await;
        while handle.is_sweeping.load(Relaxed) {
            tokio::time::sleep(POOL_SWEEP_INTERVAL).await;
            surviving(|| sweep_pool(&context.shared));
            handle.is_sweeping.store(handle.load.load(Relaxed) + to_endpoints.open() > 0, Relaxed);
        }
    }
}

/// Hands over this worker's log lines and spans whenever some have waited long enough.
async fn flush_telemetry(shared: Arc<Shared>) {
    loop {
        flush::due().await;
        shared.access_log.flush();
        flush_spans(&shared.spans);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::listen::Ports;
    use crate::settings::{Binds, Settings};

    #[test]
    fn worker_takes_commands_after_a_panic() {
        let shared = Shared::start(Settings::default(), None).expect("threads");
        let workers = Workers::start(1, &shared).expect("threads");
        let (closed, confirmation) = oneshot::channel();
        workers.handles[0].send(Command::Panic);
        workers.handles[0].send(Command::Close {
            port: Port::from(80),
            drain: Drainer::new().drain(),
            closed,
        });
        assert!(confirmation.blocking_recv().is_ok());
    }

    #[test]
    fn connections_are_balanced_and_wake_few_workers_and_idle_workers_sleep() {
        const WORKERS: usize = 64;
        let pause = |milliseconds| std::thread::sleep(Duration::from_millis(milliseconds));
        let shared = Shared::start(Settings::default(), None).expect("threads");
        let workers = Workers::start(WORKERS, &shared).expect("threads");
        let all = [Port::from(80), Port::udp(80)];
        let binds = Binds {
            overrides: all.map(|port| (port, ([127, 0, 0, 1], 0).into())).into(),
            ..Binds::default()
        };
        let mut ports = Ports::default();
        let (open, _) = ports.open_wanted(&BTreeSet::from(all), &binds, &workers);
        let parks = || shared.metrics.runtimes().iter().map(|it| it.worker_park_count(0)).sum::<u64>();

        let sleeps = (0..10).any(|_| {
            let before = parks();
            pause(500);
            parks() == before && shared.metrics.runtimes().len() == WORKERS
        });
        assert!(sleeps, "idle workers wake up");

        let (before, mut clients) = (parks(), Vec::new());
        for count in 1..=2 * WORKERS {
            clients.push(std::net::TcpStream::connect(open[&all[0]]).expect("open"));
            assert!((0..4000).any(|_| {
                pause(5);
                workers.connections().len() == count
            }));
        }
        let woken = parks() - before;
        assert!(woken <= 4 * clients.len() as u64, "{woken} wake-ups for {} connections", clients.len());
        let loads: Vec<_> = workers.handles.iter().map(|worker| worker.load.load(Relaxed)).collect();
        assert_eq!(loads, [2; WORKERS]);
    }
}

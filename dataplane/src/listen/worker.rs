//! Worker threads. Each has a single-threaded runtime and serves its connections until they close.

use std::collections::HashMap;
use std::io;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use postern_config::{Port, Transport};
use socket2::Socket;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime;
use tokio::sync::{Notify, mpsc, oneshot};
use tokio::task;
use tokio::time::MissedTickBehavior;

use super::accept::{Accepted, Acceptor, serve};
use crate::backend;
use crate::layer4::udp;
use crate::net::{Drain, Drainer, Permit};
use crate::state::Shared;
use crate::telemetry::access_log;

/// All workers, as seen by the control side. The default has none.
#[derive(Default)]
pub(crate) struct Workers {
    handles: Arc<[WorkerHandle]>,
    threads: Vec<JoinHandle<()>>,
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
    Close { port: Port, closed: oneshot::Sender<()> },
    /// Serve a connection accepted by another worker.
    Serve(Accepted),
    /// End what endpoints were used for that left the configuration.
    Sweep,
    /// Abort everything and exit.
    Stop,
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

impl Workers {
    /// Starts `count` workers, at least one.
    pub(crate) fn start(count: usize, shared: &Arc<Shared>) -> io::Result<Self> {
        let (handles, receivers): (Vec<_>, Vec<_>) = (0..count.max(1))
            .map(|_| {
                let (sender, receiver) = mpsc::unbounded_channel();
                (WorkerHandle::new(sender), receiver)
            })
            .unzip();
        let mut workers = Self { handles: handles.into(), threads: Vec::new() };
        for (index, commands) in receivers.into_iter().enumerate() {
            let runtime = runtime::Builder::new_current_thread().enable_io().enable_time().build()?;
            let context =
                WorkerContext { shared: Arc::clone(shared), handles: Arc::clone(&workers.handles), index };
            let thread = std::thread::Builder::new().name(format!("postern-worker-{index}"));
            workers.threads.push(thread.spawn(move || {
                runtime.block_on(run(context, commands));
            })?);
        }
        Ok(workers)
    }

    /// Returns the number of workers.
    pub(crate) fn count(&self) -> usize {
        self.handles.len()
    }

    /// Returns the open connections of clients.
    pub(crate) fn connections(&self) -> Vec<ConnectionTask> {
        self.handles.iter().flat_map(|worker| Vec::from_iter(worker.tasks().values().cloned())).collect()
    }

    /// Makes every worker serve one of the sockets.
    pub(crate) fn listen(&self, port: Port, sockets: Vec<Socket>, drainer: &Drainer) {
        for (worker, socket) in self.handles.iter().zip(sockets) {
            worker.send(Command::Listen { port, socket, drain: drainer.drain() });
        }
    }

    /// Returns when no worker takes anything new for the port anymore. The drain of the port must have started.
    pub(crate) async fn close(&self, port: Port) {
        let all = self.handles.iter().map(|worker| {
            let (closed, wait) = oneshot::channel();
            worker.send(Command::Close { port, closed });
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
        self.handles.iter().for_each(|worker| worker.send(Command::Stop));
        for thread in self.threads.drain(..) {
            // A worker that panicked is stopped, too.
            let _ = thread.join();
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
        }
    }

    fn send(&self, command: Command) {
        // The channel is closed once the worker has stopped.
        let _ = self.commands.send(command);
    }

    fn tasks(&self) -> MutexGuard<'_, HashMap<u64, ConnectionTask, foldhash::fast::RandomState>> {
        self.tasks.lock().unwrap_or_else(PoisonError::into_inner)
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
            Transport::Tcp => {
                let listener = TcpListener::from_std(socket.into())?;
                task::spawn(Acceptor { port: port.number, listener, drain, worker: self.clone() }.run())
            }
            Transport::Udp => {
                let (shared, new_config) = (Arc::clone(&self.shared), Arc::clone(&self.handle().new_config));
                task::spawn(udp::Receiver::new(port.number, socket.into(), drain, shared, new_config)?.run())
            }
        })
    }

    /// Serves a connection on the least loaded worker: the one that wakes up first may accept a whole burst.
    pub(crate) fn dispatch(
        &self,
        tcp: TcpStream,
        client: SocketAddr,
        port: u16,
        drain: Drain,
        permit: Permit,
    ) {
        let least_loaded =
            self.handles.iter().min_by_key(|worker| worker.load.load(Relaxed)).unwrap_or(self.handle());
        if least_loaded.load.load(Relaxed) < self.handle().load.load(Relaxed) {
            if let Ok(tcp) = tcp.into_std() {
                least_loaded.load.fetch_add(1, Relaxed);
                least_loaded.send(Command::Serve(Accepted { tcp, client, port, drain, permit }));
            }
            return;
        }
        self.handle().load.fetch_add(1, Relaxed);
        self.spawn(tcp, client, port, drain, permit);
    }

    /// Spawns the task of a connection that is already counted in the load.
    fn spawn(&self, tcp: TcpStream, client: SocketAddr, port: u16, drain: Drain, permit: Permit) {
        let id = self.handle().next_id.fetch_add(1, Relaxed);
        let guard = ConnectionGuard { context: self.clone(), id, _permit: permit };
        let own = drain.clone();
        let task = task::spawn(async move {
            serve(Arc::clone(guard.context.shared()), tcp, client, port, drain).await;
            drop(guard);
        });
        // The task runs on this thread, so it cannot have ended yet.
        self.handle().tasks().insert(
            id,
            ConnectionTask {
                peer: client,
                port,
                since: Instant::now(),
                drain: own,
                task: task.abort_handle(),
            },
        );
    }
}

/// Removes a connection from its worker's books when it ends.
struct ConnectionGuard {
    context: WorkerContext,
    id: u64,
    _permit: Permit,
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
    let mut ports: HashMap<Port, (Drain, task::JoinHandle<()>)> = HashMap::new();
    let mut sweeps = tokio::time::interval(POOL_SWEEP_INTERVAL);
    sweeps.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut calls = context.shared.dialer.connections.calls();
    let mut log = tokio::time::interval(access_log::FLUSH_INTERVAL);
    log.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let command = tokio::select! {
            command = commands.recv() => command,
            _ = sweeps.tick() => Some(Command::Sweep),
            _ = calls.changed() => {
                backend::close_unused();
                continue;
            }
            _ = log.tick() => {
                context.shared.access_log.flush();
                context.shared.spans.flush();
                continue;
            }
        };
        match command {
            Some(Command::Listen { port, socket, drain }) => {
                match context.listen(port, socket, drain.clone()) {
                    Ok(task) => _ = ports.insert(port, (drain, task)),
                    Err(error) => tracing::error!(%port, %error, "worker cannot serve the port"),
                }
            }
            Some(Command::Close { port, closed }) => {
                let Some((drain, task)) = ports.remove(&port) else { continue };
                let context = context.clone();
                task::spawn(async move {
                    // Ends soon, because the drain of the port has started.
                    let _ = task.await;
                    // The receiver is gone if the plane was dropped meanwhile.
                    let _ = closed.send(());
                    drain.deadline_elapsed().await;
                    context.handle().abort_connections(&drain);
                });
            }
            Some(Command::Serve(Accepted { tcp, client, port, drain, permit })) => {
                match TcpStream::from_std(tcp) {
                    Ok(tcp) => context.spawn(tcp, client, port, drain, permit),
                    Err(_) => _ = context.handle().load.fetch_sub(1, Relaxed),
                }
            }
            Some(Command::Sweep) => {
                context.handle().new_config.notify_waiters();
                let state = context.shared.state.load();
                backend::sweep(&context.shared.settings.limits, |key| {
                    state.has_endpoint(key.address, key.tls)
                });
            }
            Some(Command::Stop) | None => break,
        }
    }
    backend::clear();
    context.shared.access_log.flush();
    context.shared.spans.flush();
}

//! The HTTP server of the page, on the loopback interface.

mod api;
mod assets;
mod guard;

use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::middleware::from_fn_with_state;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use postern_input::file::io_message;
use postern_output::failure::{Failure, Message};
use tokio::net::TcpListener;
use tokio::sync::Semaphore;

use self::guard::Guard;
use super::board::Board;

/// The most concurrent connections. A browser opens six.
const MAX_CONNECTIONS: usize = 64;
/// Time for the head of a request to arrive, which also ends idle connections.
const HEAD_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause after a connection could not be accepted, most likely for lack of file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Serves the page until the runtime ends, and returns its URL with the token. `flag` is the option that sets the port.
///
/// Fails if the port is in use.
pub async fn start(port: u16, flag: &str, board: Arc<Board>) -> Result<String, Failure> {
    let failed = |error: std::io::Error| {
        let fact = format!("cannot listen on 127.0.0.1:{port} for the page: {}", io_message(&error));
        Failure::Failed(
            Message::new(fact).hint(format!("choose another port with {flag}; 0 picks a free one")),
        )
    };
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port)).await.map_err(failed)?;
    let address = listener.local_addr().map_err(failed)?;
    let (guard, token) = Guard::new(assets::import_map())?;
    // The topology is computed in advance, so that it is ready by the time that a browser has started.
    let first = board.current().model;
    tokio::task::spawn_blocking(move || api::topology_of(&first));
    let app =
        api::router(board).fallback(assets::serve).layer(from_fn_with_state(Arc::new(guard), guard::check));
    tokio::spawn(accept(listener, app));
    // Browsers send no fragment, so the token reaches no log and no other site.
    Ok(format!("http://{address}/#token={token}"))
}

async fn accept(listener: TcpListener, app: Router) {
    let places = Arc::new(Semaphore::new(MAX_CONNECTIONS));
    while let Ok(place) = Arc::clone(&places).acquire_owned().await {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_PAUSE).await;
            continue;
        };
        // A failure is ignored: without `TCP_NODELAY`, responses are only slower.
        let _ = stream.set_nodelay(true);
        let service = TowerToHyperService::new(app.clone());
        tokio::spawn(async move {
            let mut server = hyper::server::conn::http1::Builder::new();
            server.timer(TokioTimer::new()).header_read_timeout(HEAD_TIMEOUT);
            // A connection error is ignored here, since the page reports its failed requests.
            let _ = server.serve_connection(TokioIo::new(stream), service).await;
            drop(place);
        });
    }
}

//! The page of `postern serve --ui`: what is served, with its traffic.

use std::sync::Arc;

use postern_input::ingresses;
use postern_output::failure::Failure;
use postern_standalone::data_planes::{DataPlanes, LogReader};
use postern_standalone::reload::Served;
use tokio::sync::Mutex;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::board::{Board, Subject};
use super::model::{Model, Reports};
use super::server;
use super::traffic::{INTERVAL, Scrape, Traffic};

/// The state of the web page before `serve` starts its data planes. It has to exist first, because a data plane is told at its
/// start where to send its access log.
pub struct Prepared {
    name: String,
    traffic: Arc<Traffic>,
}

/// The running page.
pub struct Page(Arc<Board>);

impl Prepared {
    /// Prepares the page. `name` names the served files in its title.
    pub fn new(name: String) -> Self {
        Self { name, traffic: Arc::default() }
    }

    /// Returns the reader that the access logs have to be passed to.
    pub fn log_reader(&self) -> LogReader {
        let traffic = Arc::clone(&self.traffic);
        Arc::new(move |gateway, lines| traffic.add_log(gateway, lines))
    }

    /// Serves the page until the runtime ends, and returns it with its URL. Fails if the port is in use.
    pub async fn start(
        self,
        port: u16,
        first: Served,
        gateways: Arc<Mutex<DataPlanes>>,
    ) -> Result<(Page, String), Failure> {
        let Self { name, traffic } = self;
        // The page does not read files itself but shows what `serve` has loaded, so it need not warn of files that are
        // read only once.
        let subject = Subject { name, against: None, is_read_once: false };
        let board = Arc::new(Board::new(subject, model(first), Some(Arc::clone(&traffic))));
        let url = server::start(port, "--ui-port", Arc::clone(&board)).await?;
        tokio::spawn(async move {
            loop {
                let (traffic, gateways) = (Arc::clone(&traffic), Arc::clone(&gateways));
                // With thousands of series, this takes too long for a thread of the runtime.
                let _ = spawn_blocking(move || sample(&traffic, &gateways)).await;
                sleep(INTERVAL).await;
            }
        });
        Ok((Page(board), url))
    }
}

impl Page {
    /// Shows the result of a reload.
    pub fn show(&self, served: Served) {
        self.0.publish(Ok(model(served)));
    }
}

fn model(Served { mut input, lines, outdated, bound }: Served) -> Model {
    if input.snapshot.settings.annotations.is_some() {
        // The call is made for its side effect: it adds the policies that Ingress annotations generate, which the page refers to.
        ingresses::translate(&mut input.snapshot);
    }
    Model { bound, ..Model::new(input, None, Reports::new(lines, &outdated), None) }
}

fn sample(traffic: &Traffic, gateways: &Mutex<DataPlanes>) {
    let planes = gateways.blocking_lock();
    let (texts, down) = (planes.metrics(), planes.unhealthy());
    drop(planes);
    traffic.set_down(down);
    for (gateway, text) in texts {
        let Ok(key) = gateway.parse() else { continue };
        traffic.add_scrapes(&key, vec![Scrape::new(gateway, &text)], Vec::new());
    }
}

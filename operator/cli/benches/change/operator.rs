//! The whole operator, with its watches, status writer and applier: the program runs against an API server in this process.

use std::error::Error;
use std::path::Path;
use std::time::Duration;

use postern_controller_support::Cluster;
use postern_controller_support::process::{Process, serve};
use tokio::time::Instant;

use crate::CHANGES;
use crate::worlds::World;

/// Between two changes. The status of one has been written and watched by then, unless the operator is still busy.
const CALM: Duration = Duration::from_millis(60);
/// Time limit for all workloads and statuses of a world.
const START_TIMEOUT: Duration = Duration::from_secs(300);

/// Returns the processor time that each change costs a `postern` program on average, in all of its threads.
pub async fn measure(program: &Path, world: &World) -> Result<Duration, Box<dyn Error>> {
    let cluster = Cluster::default();
    (world.objects)().for_each(|object| cluster.put_object(object));
    cluster.put_object((world.change)(0));
    cluster.compact();
    let mut operator = Process::operator(program, &serve(cluster.clone()).await?, &[])?;
    let began = Instant::now();
    loop {
        if began.elapsed() > START_TIMEOUT {
            return Err(format!("the operator has not written everything after {START_TIMEOUT:?}").into());
        }
        operator.settle(Duration::from_secs(1)).await?;
        cluster.run_controllers();
        if cluster.written().is_empty() && !cluster.all("deployments").is_empty() {
            break;
        }
    }
    let before = operator.time()?;
    for revision in 1..=CHANGES {
        cluster.put_object((world.change)(revision));
        operator.settle(CALM).await?;
    }
    operator.settle(Duration::from_secs(1)).await?;
    Ok((operator.time()? - before) / u32::try_from(CHANGES)?)
}

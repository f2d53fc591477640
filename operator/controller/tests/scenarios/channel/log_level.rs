//! The level of a data plane's log, which follows the configuration that is pushed.

use std::sync::Arc;

use postern_config::{Config, LogLevel};
use postern_dataplane::{Subscriber, log_filter};
use tracing::Level;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::reload;
use tracing_subscriber::util::SubscriberInitExt;

use super::world::{World, free_port};
use super::{listens, plane};

#[tokio::test]
async fn log_level_changes_while_the_data_plane_runs() {
    let mut world = World::start().await;
    let (filter, log) = reload::Layer::new(log_filter(&Config::default()));
    let _log = tracing_subscriber::registry().with(filter).set_default();
    let is_logged = || [tracing::enabled!(Level::WARN), tracing::enabled!(Level::DEBUG)];
    let by_default = is_logged();
    let run = tokio::spawn(Subscriber::new(plane(free_port())).with_log(log).run(world.channel("shop")));
    let levels =
        [(Some(LogLevel::Debug), [true, true]), (Some(LogLevel::Error), [false, false]), (None, by_default)];
    for (generation, (level, expected)) in (1..).zip(levels) {
        let mut config = listens(80);
        config.log_level.extend(level.map(|level| ("data-plane".into(), Arc::new(level))));
        world.publish(generation, config, Config::default());
        world.generation(generation).await;
        assert_eq!(is_logged(), expected, "{level:?}");
    }
    run.abort();
}

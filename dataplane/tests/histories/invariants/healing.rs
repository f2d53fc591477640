//! After healing, the data plane behaves like a fresh one: every endpoint gets traffic, and no place or memory is claimed.

use std::time::Duration;

use super::{gauge, outcomes, settle};
use crate::steps::{Order, PodEvent, Reply, Route, Service, Via};
use crate::world::World;
use crate::world::journal::Journal;
use crate::world::setup::PODS;

/// The gauges that are zero without clients.
const CLAIMS: [&str; 5] = [
    "http_server_active_requests",
    "postern_backend_pending_requests",
    "postern_buffered_body_bytes",
    "postern_compression_memory_bytes",
    "postern_connections ",
];
/// The number of requests after which an endpoint without any counts as lost. Chance alone leaves out one that has a tenth of the
/// traffic once in 10^11 histories.
const PROBES: u32 = 300;
/// The requests that are followed by a pause, for the timers that bring an endpoint back. The pauses add up to 16 s.
const SLOW_PROBES: std::ops::Range<u32> = 5..45;
const PROBE_PAUSE: Duration = Duration::from_millis(400);

/// Heals all pods, and lets pods and clients finish all requests.
pub async fn finish_requests(world: &mut World) {
    world.begin_step("healing all pods, and finishing all requests");
    for service in Service::ALL {
        for pod in 0..PODS {
            world.change_pod(service, pod, PodEvent::Heal).await;
        }
    }
    let count = world.journal.borrow().requests.len();
    (0..count).for_each(|id| world.clients.resume(id));
    loop {
        settle(world).await;
        if release_held_calls(&world.journal.borrow()) == 0 {
            break;
        }
    }
    world
        .until(|journal| {
            // A request that a timer has kept waiting reaches its pod only now.
            release_held_calls(journal);
            outcomes::all_ended(journal)
        })
        .await;
}

/// Lets pods respond to the calls that they hold, and returns their number.
fn release_held_calls(journal: &Journal) -> usize {
    let held = journal.calls.iter().filter(|call| call.is_held());
    held.filter(|call| call.commands.send(Reply::Ok).is_ok()).count()
}

/// Checks a world whose pods are healthy and whose requests have ended.
pub async fn check(world: &mut World) {
    for service in [Service::A, Service::B, Service::Guard] {
        let setup = world.setup.service(service);
        let has_state = setup.endpoints().count() > 1 || setup.settings != Default::default();
        if has_state && setup.has_endpoints() && world.setup.has(service) {
            world.setup.routes[Route::Probe as usize].service = service;
            reach_every_endpoint(world, service).await;
            fill_every_place(world, service).await;
        }
    }
    world.clients.retire_connection();
    world
        .until(|_| {
            let metrics = world.plane().metrics();
            for name in CLAIMS {
                ensure!(gauge(&metrics, name) == 0, "something stays claimed: {name}");
            }
            Ok(())
        })
        .await;
}

async fn reach_every_endpoint(world: &mut World, service: Service) {
    let setup = world.setup.service(service);
    let mut missing = Vec::from_iter(setup.endpoints());
    let limits = setup.settings.limits.as_ref().filter(|limits| !limits.is_per_endpoint);
    // With fewer connections than endpoints, only some of them are in use at a time.
    let spared = limits
        .and_then(|limits| limits.connections)
        .map_or(0, |most| missing.len().saturating_sub(most as usize));
    for probe in 0..PROBES {
        world.begin_step("looking for every endpoint");
        let id = world
            .open(Order { route: Route::Probe, via: Via::Http2, reply: Some(Reply::Ok), ..Order::default() })
            .await;
        settle(world).await;
        for call in world.journal.borrow().calls.iter().filter(|call| call.request == Some(id)) {
            missing.retain(|pod| (service, *pod) != (call.link.service, call.link.pod));
        }
        if missing.len() <= spared {
            return;
        }
        if SLOW_PROBES.contains(&probe) {
            tokio::time::sleep(PROBE_PAUSE).await;
        }
    }
    panic!("a healthy endpoint gets no traffic: pods {missing:?} of {service:?}");
}

/// Opens as many requests as the limits allow. If a place has leaked, one of them waits or is refused without a cause.
async fn fill_every_place(world: &mut World, service: Service) {
    let limits = world.setup.service(service).settings.limits.iter();
    let places = limits.flat_map(|limits| [limits.requests, limits.connections]).flatten().min();
    let Some(places @ 2..) = places else { return };
    world.begin_step("filling every place");
    for _ in 0..places {
        world.open(Order { route: Route::Probe, via: Via::Http2, ..Order::default() }).await;
    }
    finish_requests(world).await;
}

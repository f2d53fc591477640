//! Data planes learn that their Gateway is gone, so that they skip their shutdown delay.

use postern_config::Config;
use postern_dataplane::Subscriber;

use super::world::{World, free_port, within};
use super::{listens, plane};

#[tokio::test]
async fn data_plane_learns_that_its_gateway_or_namespace_is_deleted() {
    let world = World::start().await;
    let subscriber = Subscriber::new(plane(free_port()));
    let (mut state, mut gone) = (subscriber.state(), subscriber.gone());
    world.publish(1, listens(80), Config::default());
    let run = tokio::spawn(subscriber.run(world.channel("shop")));
    assert!(within("the configuration", state.wait_for(|it| it.version.is_some())).await.is_ok());
    assert_eq!(*gone.borrow(), None);

    world.remove_all();
    assert!(within("the deletion of the Gateway", gone.wait_for(Option::is_some)).await.is_ok());
    world.publish(2, listens(81), Config::default());
    assert!(within("its return", gone.wait_for(Option::is_none)).await.is_ok());
    world.begin_to_delete_namespace("shop");
    assert!(within("the deletion of the namespace", gone.wait_for(Option::is_some)).await.is_ok());
    run.abort();
}

//! Opening, moving and failing to open listener ports.

use std::net::{SocketAddr, TcpListener};

use postern_dataplane::{Binds, Plane};
use postern_dataplane_support::{ConfigBuilder, Http1, Origin, apply, rule, serve, settings, within};

fn builder(origin: &Origin, ports: &[u16]) -> ConfigBuilder {
    let names: Vec<String> = ports.iter().map(|port| format!("on-{port}")).collect();
    let listeners: Vec<&str> = names.iter().map(String::as_str).collect();
    let builder = ports
        .iter()
        .zip(&listeners)
        .fold(ConfigBuilder::new(), |builder, (port, name)| builder.http(name, *port));
    builder.route("r", &listeners, [rule("/", "web")]).backend("web", [origin.address])
}

async fn is_served(address: SocketAddr) -> bool {
    let answer = async { Http1::connect(address).await?.get("x", "/").await };
    within("a response", answer).await.is_ok_and(|answer| answer.status == 200)
}

#[tokio::test]
async fn port_bind_failure_is_reported_and_retried() {
    let origin = Origin::http1("web").await;
    let taken = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = taken.local_addr().expect("it is bound");
    let mut settings = settings([80]);
    settings.binds.overrides.insert(81.into(), address);
    let plane = Plane::start(settings).expect("threads");
    let config = builder(&origin, &[80, 81, 60_000]).build();
    let applied = plane.apply(config.clone()).await;
    let message = &applied.failed[&81.into()];
    assert!(
        message.contains(&address.to_string()) && message.contains("stop the process that listens there"),
        "{message}"
    );
    assert!(applied.failed[&60_000.into()].contains("above 65535"), "{applied:?}");
    assert!(is_served(applied.open[&80.into()]).await, "the others are served");

    drop(taken);
    let again = plane.apply(config).await;
    assert_eq!((again.open[&80.into()], again.open[&81.into()]), (applied.open[&80.into()], address));
    assert!(is_served(address).await);
}

#[tokio::test]
async fn bind_address_moves_between_ports() {
    let origin = Origin::http1("web").await;
    let (plane, applied) = serve(settings([80]), builder(&origin, &[80]).build()).await;
    let address = applied.open[&80.into()];
    for (round, port) in [81, 82, 80].into_iter().enumerate() {
        let mut open = Http1::connect(address).await.expect("open");
        assert!(within("a response", open.get("x", "/")).await.is_ok());
        let overrides = [(port.into(), address)].into();
        plane.rebind(Binds { overrides, ..Binds::default() }).await;
        let applied = apply(&plane, builder(&origin, &[port]).build()).await;
        assert_eq!(applied.open.into_iter().collect::<Vec<_>>(), [(port.into(), address)], "round {round}");
        assert!(is_served(address).await);
    }
}

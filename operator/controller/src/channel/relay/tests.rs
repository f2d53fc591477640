//! Tests of the relay's bounds, with a paused clock.

use futures::FutureExt;
use futures::channel::mpsc::{UnboundedSender, unbounded};
use tokio::time::sleep;
use tonic::Code;

use super::*;

struct Plane {
    told: UnboundedSender<Result<Told, Status>>,
    relayed: Outgoing,
    /// The last reported numbers of connected data planes, and of all replicas.
    share: (u32, u32),
}

impl Plane {
    fn join(relay: &Arc<Relay>, namespace: &str, name: &str) -> Self {
        let (told, sent) = unbounded();
        Self {
            told,
            relayed: relay.serve(ObjectKey::new(namespace, name), sent).fuse().boxed(),
            share: (0, 0),
        }
    }

    async fn tell(&self, size: usize) {
        _ = self.told.unbounded_send(Ok(Told { counts: vec![1; size].into(), ping: true }));
        sleep(Duration::from_millis(1)).await;
    }

    /// Reads all queued messages. Returns the bytes of counts, or the code that the stream has ended with.
    fn read(&mut self) -> Result<usize, Code> {
        let mut size = 0;
        while let Some(next) = tokio::task::unconstrained(self.relayed.next()).now_or_never() {
            let relayed = next.ok_or(Code::Ok)?.map_err(|status| status.code())?;
            self.share = (relayed.present, relayed.replicas);
            size += relayed.counts.len();
        }
        Ok(size)
    }
}

fn relay() -> (Arc<Relay>, watch::Sender<bool>) {
    let leads = watch::Sender::new(true);
    (Relay::new(leads.subscribe(), watch::channel(None).1), leads)
}

#[tokio::test(start_paused = true)]
async fn counts_reach_the_other_data_planes_of_the_gateway_while_this_replica_leads() {
    let (relay, leads) = relay();
    let mut all = [("shop", "web"), ("shop", "web"), ("shop", "api"), ("bank", "web")]
        .map(|(namespace, name)| Plane::join(&relay, namespace, name));
    all[0].tell(10).await;
    assert_eq!(all.each_mut().map(Plane::read), [0, 10, 0, 0].map(Ok));
    assert_eq!(all.each_ref().map(|it| it.share.0), [2, 2, 1, 1]);
    leads.send_replace(false);
    all[0].tell(10).await;
    assert_eq!([all[0].read(), all[1].read()], [Err(Code::Ok), Ok(0)]);
    let mut late = Plane::join(&relay, "shop", "web");
    assert_eq!((late.read(), late.share.0), (Err(Code::Ok), 0));
}

#[tokio::test(start_paused = true)]
async fn data_plane_that_is_silent_or_slow_or_sends_too_much_loses_its_stream() {
    let (relay, _leads) = relay();
    let [mut good, mut silent, mut slow, mut large] = [(); 4].map(|()| Plane::join(&relay, "shop", "web"));
    large.tell(MAX_TOLD_SIZE + 1).await;
    assert_eq!(large.read(), Err(Code::InvalidArgument));
    for _ in 0..MAX_WAITING + 100 {
        good.tell(1).await;
        slow.tell(0).await;
        assert_eq!(good.read(), Ok(0));
        if let Err(code) = silent.read() {
            assert!([Code::DeadlineExceeded, Code::Ok].contains(&code), "{code}");
        }
    }
    assert_eq!(slow.read(), Err(Code::ResourceExhausted));
    assert_eq!((silent.read(), good.share), (Err(Code::Ok), (1, 1)));
}

#[tokio::test(start_paused = true)]
async fn namespace_that_shares_too_much_does_not_affect_another() {
    let (relay, _leads) = relay();
    let mut shop = Vec::from_iter((0..=MAX_MEMBERS).map(|_| Plane::join(&relay, "shop", "web")));
    assert_eq!(shop.pop().map(|mut surplus| surplus.read()), Some(Err(Code::ResourceExhausted)));
    let mut relayed = 0;
    for _ in 0..20 {
        shop[0].tell(MAX_TOLD_SIZE).await;
        relayed += shop[1..].iter_mut().map(|it| it.read().expect("it stays")).sum::<usize>();
    }
    assert_eq!(shop[0].read(), Err(Code::ResourceExhausted));
    assert!((MAX_BYTES_PER_SECOND / 2..=MAX_BYTES_PER_SECOND).contains(&(relayed as u64)), "{relayed}");
    let [one, mut other] = [(); 2].map(|()| Plane::join(&relay, "bank", "web"));
    one.tell(MAX_TOLD_SIZE).await;
    assert_eq!(other.read(), Ok(MAX_TOLD_SIZE));
    drop((shop, one, other));
    sleep(Duration::from_secs(2)).await;
    Plane::join(&relay, "cafe", "web");
    assert_eq!(lock(&relay.namespaces).len(), 1, "the others are forgotten");
}

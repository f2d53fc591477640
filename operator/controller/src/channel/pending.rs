//! Connections of data planes on which nobody has been let in yet. When they are too many, those of whoever has most of them have to
//! go: a flood from one pod keeps no other from showing its token.

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::oneshot;

/// Maximum number of these connections.
const MAX_GUESTS: usize = 1024;

/// All connections that wait.
#[derive(Debug, Default)]
pub struct Lobby(Mutex<Guests>);

#[derive(Debug, Default)]
struct Guests {
    /// By address, the oldest first. A sender is dropped to send its connection away.
    of_addresses: BTreeMap<IpAddr, VecDeque<(u64, oneshot::Sender<()>)>>,
    count: usize,
    next: u64,
}

/// A place in the lobby. Whoever drops it has left, or was let in.
#[derive(Debug)]
pub struct Guest {
    lobby: Arc<Lobby>,
    address: IpAddr,
    number: u64,
    stays: oneshot::Receiver<()>,
}

impl Lobby {
    /// Takes in a connection. Where there is no place, another one has to go: the oldest of the address with the most.
    pub fn enter(self: &Arc<Self>, address: IpAddr) -> Guest {
        let mut guests = self.lock();
        if guests.count >= MAX_GUESTS {
            let most = guests.of_addresses.iter().max_by_key(|(_, guests)| guests.len());
            if let Some((address, number)) = most.and_then(|(address, all)| Some((*address, all.front()?.0)))
            {
                guests.remove(address, number);
            }
        }
        let (sender, stays) = oneshot::channel();
        let number = guests.next;
        guests.next += 1;
        guests.count += 1;
        guests.of_addresses.entry(address).or_default().push_back((number, sender));
        Guest { lobby: Arc::clone(self), address, number, stays }
    }

    fn lock(&self) -> MutexGuard<'_, Guests> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Guests {
    fn remove(&mut self, address: IpAddr, number: u64) {
        let Some(guests) = self.of_addresses.get_mut(&address) else { return };
        if let Some(place) = guests.iter().position(|(it, _)| *it == number) {
            guests.remove(place);
            self.count -= 1;
        }
        if guests.is_empty() {
            self.of_addresses.remove(&address);
        }
    }
}

impl Guest {
    /// Returns once the connection has to go.
    pub async fn sent_away(&mut self) {
        // Nothing is ever sent.
        let _ = (&mut self.stays).await;
    }
}

impl Drop for Guest {
    fn drop(&mut self) {
        self.lobby.lock().remove(self.address, self.number);
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;

    use super::*;

    #[test]
    fn flood_of_connections_from_one_address_keeps_no_other_out() {
        let lobby = Arc::new(Lobby::default());
        let address = |last: u8| IpAddr::from([10, 0, 0, last]);
        let mut others: Vec<Guest> = (1..=5).map(|last| lobby.enter(address(last))).collect();
        let mut flood: Vec<Guest> = (0..2 * MAX_GUESTS).map(|_| lobby.enter(address(9))).collect();
        others.push(lobby.enter(address(6)));
        let stays = |guest: &mut Guest| guest.sent_away().now_or_never().is_none();
        assert!(others.iter_mut().all(stays));
        let left = flood.iter_mut().filter_map(|guest| stays(guest).then_some(guest.number));
        let left: Vec<u64> = left.collect();
        assert_eq!(left.len(), MAX_GUESTS - others.len());
        assert!(
            left.is_sorted() && left.last() == Some(&(2 * MAX_GUESTS as u64 + 4)),
            "the oldest have to go"
        );
        drop((others, flood));
        assert_eq!(lobby.lock().count, 0);
    }
}

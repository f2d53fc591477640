//! Sockets and byte streams of any protocol, and the limits that protect the process from its peers.

mod abuse_limit;
mod address;
mod blocks;
mod budget;
mod buffered;
mod copy;
mod drain;
mod inbound;
mod limits;
mod log_limit;
mod overload;
pub(crate) mod platform;
pub(crate) mod postgresql;
pub(crate) mod quic;
mod socket;
mod spare;
mod splice;
mod step;
mod stream;
mod task;
mod write_buffer;

pub(crate) use self::abuse_limit::AbuseLimit;
pub(crate) use self::address::write_address;
pub(crate) use self::blocks::Blocks;
pub(crate) use self::budget::{
    BodyBudget, Claim, EncoderBudget, EncoderClaim, Owner, Party, ReceiveBudget, Revocation, STALL, Sums,
    UNCOUNTED, Volume,
};
pub(crate) use self::copy::{Broken, Cause, Relay};
pub(crate) use self::drain::{Drain, Drainer};
pub(crate) use self::inbound::{
    Algorithms, Client, ClientCertificate, Inbound, TlsSession, VerifiedCertificate,
};
pub(crate) use self::limits::{ClientPermit, Connections, Permit, Refused, client_key};
pub(crate) use self::log_limit::{LogLimit, LogLimits};
pub(crate) use self::overload::{Overload, Step};
pub use self::overload::{memory_limit, own_cgroups};
pub(crate) use self::socket::{MAX_HELLO, Socket, limit_unsent, notice_vanished};
pub(crate) use self::spare::recycle;
pub(crate) use self::step::SMALL_STEP;
pub(crate) use self::stream::{Attachment, Conn};
pub(crate) use self::task::AbortOnDrop;
pub(crate) use self::write_buffer::WriteBuffer;

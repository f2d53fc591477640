//! Ports of listeners. Those of TCP and UDP have nothing but their numbers in common.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::name::InvalidName;

/// A port that clients send to, printed as `80`, or as `53/udp`.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub struct Port {
    /// The number, as the user wrote it.
    pub number: u16,
    /// What carries the bytes.
    pub transport: Transport,
}

/// The protocol of the transport layer.
#[derive(Clone, Copy, Debug, Eq, Hash, Ord, PartialEq, PartialOrd)]
pub enum Transport {
    /// Connections.
    Tcp,
    /// Datagrams.
    Udp,
}

impl Port {
    /// Returns the UDP port with this number. That of TCP is made with `from`.
    pub const fn udp(number: u16) -> Self {
        Self { number, transport: Transport::Udp }
    }
}

impl Transport {
    /// The name in lower case, as in OpenTelemetry's `network.transport`.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Tcp => "tcp",
            Self::Udp => "udp",
        }
    }
}

impl From<u16> for Port {
    fn from(number: u16) -> Self {
        Self { number, transport: Transport::Tcp }
    }
}

impl fmt::Display for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.transport {
            Transport::Tcp => write!(f, "{}", self.number),
            Transport::Udp => write!(f, "{}/udp", self.number),
        }
    }
}

impl FromStr for Port {
    type Err = InvalidName;

    fn from_str(text: &str) -> Result<Self, InvalidName> {
        let (number, transport) = match text.strip_suffix("/udp") {
            Some(number) => (number, Transport::Udp),
            None => (text, Transport::Tcp),
        };
        let number = number.parse().map_err(|_| InvalidName::new(text, "PORT or PORT/udp"))?;
        Ok(Self { number, transport })
    }
}

/// Writes a port of TCP as a number. Data planes that know no others cannot take one of UDP for one of TCP.
impl Serialize for Port {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self.transport {
            Transport::Tcp => to.serialize_u16(self.number),
            Transport::Udp => to.collect_str(self),
        }
    }
}

impl<'de> Deserialize<'de> for Port {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        #[derive(Deserialize)]
        #[serde(untagged, expecting = "a port must be a number, or a text like `53/udp`")]
        enum Form {
            Number(u16),
            Text(String),
        }
        match Form::deserialize(from)? {
            Form::Number(number) => Ok(number.into()),
            Form::Text(text) => text.parse().map_err(serde::de::Error::custom),
        }
    }
}

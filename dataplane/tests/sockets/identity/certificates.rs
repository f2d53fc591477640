//! CAs and client certificates of the kinds that the common test CA does not make, and a gateway that asks for them.

use std::io;
use std::sync::Arc;

use postern_dataplane::{ForwardedCertificate, Settings};
use postern_dataplane_support::client::{self, Answer};
use postern_dataplane_support::{CertificateAuthority, Http1, within};
use rcgen::{
    BasicConstraints, CertificateParams, CertifiedIssuer, DistinguishedName, DnType, IsCa, KeyPair,
    PublicKeyData as _, SigningKey as _,
};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{ClientConfig, HandshakeKind, SupportedProtocolVersion};
use serde_json::json;

use super::world::{World, get};

pub const VERSIONS: [&SupportedProtocolVersion; 2] = [&rustls::version::TLS12, &rustls::version::TLS13];
/// The first and last day of a certificate, in the UTCTime of ASN.1.
pub const VALID: [&str; 2] = ["200101000000Z", "491231000000Z"];

pub struct Ca {
    name: &'static str,
    pub issuer: CertifiedIssuer<'static, KeyPair>,
}

/// What a client presents. The key need not be that of the certificate.
pub struct Credential {
    pub chain: Vec<CertificateDer<'static>>,
    pub key: KeyPair,
}

pub fn key() -> KeyPair {
    KeyPair::generate().expect("a key")
}

fn named(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = DistinguishedName::new();
    params.distinguished_name.push(DnType::CommonName, name);
    params
}

/// Encodes an element of DER.
fn der(tag: u8, parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    let length = match u16::try_from(content.len()).expect("a short element").to_be_bytes() {
        [0, low @ ..0x80] => vec![low],
        [0, low] => vec![0x81, low],
        [high, low] => vec![0x82, high, low],
    };
    [&[tag][..], &length, &content].concat()
}

impl Ca {
    pub fn root(name: &'static str) -> Self {
        Self::root_with(name, |_| ())
    }

    pub fn root_with(name: &'static str, change: impl FnOnce(&mut CertificateParams)) -> Self {
        let mut params = named(name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        change(&mut params);
        Self { name, issuer: CertifiedIssuer::self_signed(params, key()).expect("a CA") }
    }

    pub fn intermediate(&self, name: &'static str) -> Self {
        let mut params = named(name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        Self { name, issuer: CertifiedIssuer::signed_by(params, key(), &self.issuer).expect("a CA") }
    }

    /// Issues a certificate for `CN=ada`.
    pub fn issue(&self) -> Credential {
        self.issue_with(|_| ())
    }

    pub fn issue_with(&self, change: impl FnOnce(&mut CertificateParams)) -> Credential {
        let (mut params, key) = (named("ada"), key());
        change(&mut params);
        Credential { chain: vec![params.signed_by(&key, &self.issuer).expect("a certificate").into()], key }
    }

    /// Issues a certificate of X.509 version 1 for `CN=ada`.
    pub fn issue_version1(&self, dates: [&str; 2]) -> Credential {
        let key = key();
        Credential { chain: vec![self.version1(dates, &key.subject_public_key_info())], key }
    }

    /// Issues a certificate for a key on the curve secp256k1, whose signatures the gateway cannot verify.
    pub fn issue_for_unsupported_key(&self) -> Credential {
        let algorithm =
            der(0x30, &[b"\x06\x07\x2a\x86\x48\xce\x3d\x02\x01", b"\x06\x05\x2b\x81\x04\x00\x0a"]);
        let public_key = der(0x30, &[&algorithm, &der(0x03, &[&[0, 4], &[7; 64]])]);
        Credential { chain: vec![self.version1(VALID, &public_key)], key: key() }
    }

    fn version1(&self, dates: [&str; 2], public_key: &[u8]) -> CertificateDer<'static> {
        let ecdsa_with_sha256 = der(0x30, &[b"\x06\x08\x2a\x86\x48\xce\x3d\x04\x03\x02"]);
        let name = |name: &str| {
            let common_name = der(0x30, &[b"\x06\x03\x55\x04\x03", &der(0x0c, &[name.as_bytes()])]);
            der(0x30, &[&der(0x31, &[&common_name])])
        };
        let [from, until] = dates.map(|date| der(0x17, &[date.as_bytes()]));
        let (serial, validity) = (der(0x02, &[&[1]]), der(0x30, &[&from, &until]));
        let signed =
            der(0x30, &[&serial, &ecdsa_with_sha256, &name(self.name), &validity, &name("ada"), public_key]);
        let signature = self.issuer.key().sign(&signed).expect("a signature");
        der(0x30, &[&signed, &ecdsa_with_sha256, &der(0x03, &[&[0], &signature])]).into()
    }
}

impl Credential {
    /// Adds the certificate of a CA to what is presented.
    pub fn with(mut self, ca: &Ca) -> Self {
        self.chain.push(ca.issuer.der().clone());
        self
    }
}

/// A [`World`] whose port 443 validates clients. Port 8443 asks for no certificate.
pub struct Mutual {
    pub world: World,
    pub server_ca: CertificateAuthority,
}

impl Mutual {
    /// Starts a gateway that forwards the whole chain.
    pub fn start(trusted: &[&Ca], is_optional: bool) -> Self {
        Self::with(trusted, is_optional, |it| it.client_certificate = ForwardedCertificate::Chain)
    }

    pub fn with(trusted: &[&Ca], is_optional: bool, settings: impl FnOnce(&mut Settings)) -> Self {
        let server_ca = CertificateAuthority::new();
        let server = server_ca.certificate(&["a.test"]);
        let world = World::with(settings, |config| {
            let pem: String = trusted.iter().map(|ca| ca.issuer.pem()).collect();
            let open = json!({ "type": "https", "certificates": ["shop/server"] });
            let mut mutual = open.clone();
            mutual["clientValidation"] =
                json!({ "authorities": ["clients"], "insecureFallback": is_optional });
            config["authorities"] = json!({ "clients": { "certificates": pem } });
            config["certificates"] =
                json!({ "shop/server": { "chain": server.chain, "key": server.key.expose() } });
            config["listeners"]["mutual"] = json!({ "port": 443, "hostname": "a.test", "protocol": mutual });
            config["listeners"]["open"] = json!({ "port": 8443, "protocol": open });
            config["routes"]["HTTPRoute/shop/web"]["attachments"] =
                json!([{ "listener": "http" }, { "listener": "mutual" }, { "listener": "open" }]);
        });
        Self { world, server_ca }
    }

    /// Returns a client that presents a credential without checking it.
    pub fn client(
        &self,
        version: &'static SupportedProtocolVersion,
        credential: Option<&Credential>,
    ) -> Arc<ClientConfig> {
        let config = ClientConfig::builder_with_protocol_versions(&[version])
            .with_root_certificates(self.server_ca.roots());
        let Some(Credential { chain, key }) = credential else {
            return Arc::new(config.with_no_client_auth());
        };
        let key = PrivateKeyDer::Pkcs8(key.serialize_der().into());
        let key = CertifiedKey::new(
            chain.clone(),
            rustls::crypto::aws_lc_rs::sign::any_supported_type(&key).expect("a key"),
        );
        Arc::new(config.with_client_cert_resolver(Arc::new(SingleCertAndKey::from(key))))
    }

    /// Connects to a port. Returns also whether the session was resumed.
    pub fn connect(&self, port: u16, client: &Arc<ClientConfig>) -> io::Result<(Http1, bool)> {
        let gateway = &self.world.gateway;
        let stream = gateway
            .runtime()
            .block_on(within("a handshake", client::tls(gateway.address(port), client, "a.test")))?;
        let is_resumed = stream.get_ref().1.handshake_kind() == Some(HandshakeKind::Resumed);
        Ok((Http1::over(stream), is_resumed))
    }

    pub fn send(&self, connection: &mut Http1, path: &str, lines: &str) -> io::Result<Answer> {
        self.world.gateway.runtime().block_on(within("a response", async {
            connection.send(get(path, lines).as_bytes()).await?;
            connection.answer().await
        }))
    }

    /// Asks for a path on a new connection to port 443. Returns the status, or `None` if the handshake fails.
    pub fn status(&self, client: &Arc<ClientConfig>, path: &str) -> Option<u16> {
        let (mut connection, _) = self.connect(443, client).ok()?;
        self.send(&mut connection, path, "").ok().map(|answer| answer.status.as_u16())
    }
}

//! Says in plain words why a TLS handshake with an endpoint has failed, and what to do about it.

use std::io;

use postern_common::SUPPORTED_KEYS;
use rustls::pki_types::UnixTime;
use rustls::{AlertDescription, CertificateError, Error, OtherError};

const NO_TLS: &str = "the endpoint does not speak TLS on this port: check the port that the policy is for";
const NOTHING_IN_COMMON: &str = "the endpoint has no TLS version, cipher or key type in common with the gateway: it needs TLS 1.2 \
    or 1.3 with ECDHE and AES-GCM or ChaCha20, and TLS 1.3 for a P-521 key";
const UNTRUSTED: &str = "the certificate is not issued by a trusted CA: add its CA, which needs `CA:TRUE`, to \
    `caCertificateRefs`, or have the endpoint send its intermediate certificates";
const MALFORMED: &str = "a certificate is malformed: issue it again";

/// Returns the cause of a failed handshake.
pub(super) fn cause(error: &io::Error) -> String {
    match error.get_ref().and_then(|inner| inner.downcast_ref::<Error>()) {
        Some(error) => of_tls(error),
        None if error.kind() == io::ErrorKind::UnexpectedEof => {
            "the endpoint has closed the connection in the handshake: check that it speaks TLS on this port"
                .into()
        }
        None => format!("the connection has failed in the handshake: {error}"),
    }
}

/// Returns the cause in plain words if `text` quotes an alert of the endpoint, else `text`. In TLS 1.3, an endpoint refuses a client
/// certificate after the handshake, and only the text of that error is left.
pub(crate) fn reworded(text: String) -> String {
    let mut alerts = (0..=u8::MAX).map(AlertDescription::from);
    let quoted = alerts.find(|alert| text.ends_with(&Error::AlertReceived(*alert).to_string()));
    quoted.map_or(text, of_alert)
}

fn of_tls(error: &Error) -> String {
    match error {
        Error::InvalidCertificate(error) => of_certificate(error),
        Error::AlertReceived(alert) => of_alert(*alert),
        Error::Other(other) => of_other(other),
        Error::NoCertificatesPresented => "the endpoint has sent no certificate".into(),
        Error::InvalidMessage(_) | Error::PeerSentOversizedRecord => NO_TLS.into(),
        Error::PeerIncompatible(_) => NOTHING_IN_COMMON.into(),
        _ => "the endpoint does not follow the TLS protocol: check it with `openssl s_client`".into(),
    }
}

fn of_alert(alert: AlertDescription) -> String {
    const CHECK: &str = "check `tls.backend.clientCertificateRef` of the Gateway";
    match alert {
        AlertDescription::CertificateRequired => format!("the endpoint requires a client certificate: {CHECK}"),
        AlertDescription::UnknownCA => format!("the endpoint does not trust the CA of the client certificate: {CHECK}"),
        AlertDescription::CertificateExpired => format!("the endpoint says that the client certificate has expired: {CHECK}"),
        AlertDescription::AccessDenied
        | AlertDescription::BadCertificate
        | AlertDescription::CertificateRevoked
        | AlertDescription::CertificateUnknown
        | AlertDescription::DecryptError
        | AlertDescription::UnsupportedCertificate => format!(
            "the endpoint rejected the client certificate, or requires one and got none: {CHECK}"
        ),
        AlertDescription::HandshakeFailure => format!("{NOTHING_IN_COMMON}. Or it requires a client certificate: {CHECK}"),
        AlertDescription::InsufficientSecurity | AlertDescription::ProtocolVersion => NOTHING_IN_COMMON.into(),
        AlertDescription::UnrecognisedName => "the endpoint does not know the server name: check `hostname` of the policy".into(),
        AlertDescription::NoApplicationProtocol => {
            "the endpoint does not speak the protocol that is offered by ALPN: check `appProtocol` of its Service".into()
        }
        other => format!("the endpoint has ended the handshake with TLS alert {}: see its log", u8::from(other)),
    }
}

fn of_certificate(error: &CertificateError) -> String {
    match error {
        CertificateError::ExpiredContext { not_after, .. } => {
            format!("a certificate of the endpoint has expired at {}: renew it", date(*not_after))
        }
        CertificateError::NotValidYetContext { not_before, .. } => {
            format!(
                "a certificate of the endpoint is not valid before {}: check the clocks",
                date(*not_before)
            )
        }
        CertificateError::Expired | CertificateError::NotValidYet => {
            "a certificate of the endpoint is not valid at this time: renew it".into()
        }
        CertificateError::UnknownIssuer => UNTRUSTED.into(),
        CertificateError::BadSignature => {
            "a signature is not valid: the trusted CA has the name of the issuer but another key, or an \
            RSA key has fewer than 2048 bits"
                .into()
        }
        CertificateError::UnsupportedSignatureAlgorithmContext { .. }
        | CertificateError::UnsupportedSignatureAlgorithmForPublicKeyContext { .. } => format!(
            "a certificate uses an algorithm that is not supported, such as SHA-1, or RSA-PSS with a salt longer than its hash: use \
             SHA-256, SHA-384 or SHA-512, with {SUPPORTED_KEYS}"
        ),
        CertificateError::InvalidPurpose | CertificateError::InvalidPurposeContext { .. } => {
            "the certificate is not for servers: it needs `serverAuth` in its extended key usage, and `digitalSignature` in its key usage".into()
        }
        CertificateError::Other(other) => of_other(other),
        _ => MALFORMED.into(),
    }
}

fn of_other(OtherError(error): &OtherError) -> String {
    // The errors of our own verifier are in plain words already.
    let Some(error) = error.downcast_ref::<webpki::Error>() else { return error.to_string() };
    let cause = match error {
        webpki::Error::CaUsedAsEndEntity | webpki::Error::UnsupportedCertVersion => {
            "the certificate is marked as a CA or is of X.509 version 1, and neither it nor its direct issuer is trusted: add one of \
            them to `caCertificateRefs`"
        }
        webpki::Error::EndEntityUsedAsCa => {
            "an intermediate certificate is not marked as a CA: issue it with `CA:TRUE`"
        }
        webpki::Error::PathLenConstraintViolated => {
            "the chain has more intermediate certificates than one of its CAs allows"
        }
        webpki::Error::NameConstraintViolation => {
            "the certificate has a name that its CA may not issue certificates for: reissue it. If its names are allowed, a CA has \
             name constraints that are not supported, such as on directory names or email addresses: only then pin the certificate, \
             or add it to `caCertificateRefs`"
        }
        webpki::Error::UnsupportedCriticalExtension => {
            "a certificate has a critical extension that is not supported, such as certificate policies: reissue it with the \
             extension marked as non-critical, or add it to `caCertificateRefs` if it is an intermediate CA"
        }
        webpki::Error::MaximumNameConstraintComparisonsExceeded
        | webpki::Error::MaximumPathBuildCallsExceeded
        | webpki::Error::MaximumPathDepthExceeded
        | webpki::Error::MaximumSignatureChecksExceeded => {
            "the chain is too long to verify: use at most 6 intermediate certificates"
        }
        _ => MALFORMED,
    };
    cause.into()
}

fn date(time: UnixTime) -> String {
    let date =
        i64::try_from(time.as_secs()).ok().and_then(|second| jiff::Timestamp::from_second(second).ok());
    date.map_or_else(|| "a date after the year 9999".into(), |date| date.to_string())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::time::Duration;

    use super::*;

    #[test]
    fn causes_are_in_plain_words() {
        let webpki = |error| Error::from(CertificateError::Other(OtherError(Arc::new(error))));
        let day = UnixTime::since_unix_epoch(Duration::from_secs(86_400));
        for (error, expected) in [
            (CertificateError::UnknownIssuer.into(), "not issued by a trusted CA"),
            (
                CertificateError::ExpiredContext { time: day, not_after: day }.into(),
                "expired at 1970-01-02T00:00:00Z",
            ),
            (webpki(webpki::Error::CaUsedAsEndEntity), "marked as a CA"),
            (webpki(webpki::Error::MalformedExtensions), "malformed"),
            (Error::InvalidMessage(rustls::InvalidMessage::InvalidContentType), "does not speak TLS"),
            (Error::AlertReceived(AlertDescription::InternalError), "TLS alert 80"),
        ] {
            let cause = cause(&io::Error::new(io::ErrorKind::InvalidData, error));
            assert!(cause.contains(expected), "{cause}");
        }
        let late = format!("closed: {}", Error::AlertReceived(AlertDescription::CertificateRequired));
        assert!(reworded(late).starts_with("the endpoint requires a client certificate"));
        assert_eq!(reworded("anything else".into()), "anything else");
    }
}

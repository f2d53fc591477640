//! The ACME exchanges with a CA: the account, orders with their TLS-ALPN-01 challenges, and renewal information.

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use instant_acme::{
    Account, AccountCredentials, AuthorizationStatus, ChallengeType, Error, ExternalAccountKey, Identifier,
    NewAccount, NewOrder, Order, OrderStatus, Problem, RetryPolicy,
};
use postern_dataplane::Challenges;
use postern_explain::describe::first_few;
use postern_output::failure::Failure;
use postern_output::notice::Notice;
use rcgen::{CertificateParams, CertificateSigningRequest, CustomExtension, DistinguishedName};
use rustls::pki_types::PrivateKeyDer;
use rustls::sign::CertifiedKey;
use serde::{Deserialize, Serialize};
use tokio::time::{sleep, timeout};

use super::client::Client;
use super::issued::{Hosts, Issued, Stored, file_name};
use super::options::AcmeOptions;
use super::schedule::{Seconds, now, shown};
use crate::state_folder::{StateError, StateFolder};

const ORDER_TIMEOUT: Duration = Duration::from_secs(300);
/// The timeout for asking the CA when to renew (RFC 9773). It is short, because this request is optional and delays the orders
/// behind it.
const ADVICE_TIMEOUT: Duration = Duration::from_secs(30);
const POLLING: RetryPolicy = RetryPolicy::new().backoff(1.5).timeout(ORDER_TIMEOUT);
/// How long to wait for the other validations of an order once one has failed.
const SETTLING: Seconds = 30;
/// How far the clock of the CA may be ahead.
const CLOCK_SKEW: Seconds = 300;

/// Why an order failed.
#[derive(Debug, thiserror::Error)]
pub(super) enum OrderError {
    #[error("{}", describe(.0))]
    Acme(#[from] Error),
    #[error("the CA could not validate {} on port 443: {why}", first_few(.hosts))]
    Validation { hosts: Hosts, why: String },
    #[error("the CA does not offer the challenge TLS-ALPN-01 for {0}")]
    NoChallenge(String),
    #[error("the CA sent a certificate that cannot be used: {0}")]
    Unusable(String),
    #[error("the CA did not finish the order in time")]
    Timeout,
    #[error("the CA sent a response that is not valid in ACME")]
    Malformed,
    #[error("cannot create the request for a certificate: {0}")]
    Request(rcgen::Error),
    #[error("cannot create the certificate of a challenge: {0}")]
    Proof(#[from] rcgen::Error),
    #[error("cannot present the certificate of a challenge: {0}")]
    Tls(#[from] rustls::Error),
    #[error(transparent)]
    State(#[from] StateError),
}

impl OrderError {
    /// Returns which of the ordered hosts are the cause, if the error is about hosts.
    pub(super) fn refused(&self, ordered: &Hosts) -> Option<Hosts> {
        match self {
            Self::Validation { hosts, .. } => Some(hosts & ordered),
            Self::Acme(error) if is_problem(error, "rejectedIdentifier") => {
                // The CA need not list the refused hosts as subproblems (RFC 8555), and some CAs only quote them in the message.
                // So every quoted word of the error, including its subproblems, is compared with the ordered hosts.
                Some(&describe(error).split('"').map(str::to_owned).collect::<Hosts>() & ordered)
            }
            _ => None,
        }
    }

    /// Returns a hint about what the user should check.
    pub(super) fn hint(&self) -> Option<&'static str> {
        match self {
            Self::Validation { .. } => Some(
                "the host's DNS records have to lead to this machine, port 443 has to be open (--production), and no proxy in front may terminate TLS",
            ),
            Self::Acme(Error::Other(_) | Error::Json(_)) => {
                Some("check the URL of --acme; a private CA also needs --acme-ca-file")
            }
            Self::Timeout => Some("check that the CA is up, and that a firewall lets this machine reach it"),
            Self::Acme(error) if is_problem(error, "externalAccountRequired") => {
                Some("this CA needs --acme-eab")
            }
            _ => None,
        }
    }
}

fn is_problem(error: &Error, kind: &str) -> bool {
    matches!(error, Error::Api(Problem { r#type: Some(urn), .. }) if urn.ends_with(kind))
}

fn describe(error: &Error) -> String {
    match error {
        Error::Api(problem) => format!("the CA refused: {}", detail(problem)),
        Error::Json(error) => format!("the response is not that of an ACME server: {error}"),
        other => other.to_string(),
    }
}

fn detail(problem: &Problem) -> String {
    problem.to_string().trim_start_matches("API error: ").to_owned()
}

/// The content of the state file that stores an ACME account.
#[derive(Deserialize, Serialize)]
struct StoredAccount {
    credentials: AccountCredentials,
}

/// A CA, which is contacted only when there is something to ask.
pub(super) struct Ca {
    pub(super) directory: String,
    pub(super) client: Client,
    pub(super) challenges: Arc<Challenges>,
    folder: Arc<StateFolder>,
    accepts_terms: bool,
    contact: Option<String>,
    binding: Option<ExternalAccountKey>,
}

impl Ca {
    /// Reads the files that the flags name. Returns `None` without `--acme`.
    pub(super) fn new(options: &AcmeOptions, folder: Arc<StateFolder>) -> Result<Option<Self>, Failure> {
        let Some(directory) = options.acme.clone() else { return Ok(None) };
        let ca = Self {
            directory,
            client: Client::new(options.roots()?),
            challenges: Arc::default(),
            folder,
            accepts_terms: options.acme_accept_terms,
            contact: options.acme_email.as_ref().map(|address| format!("mailto:{address}")),
            binding: options.binding()?,
        };
        // A file that cannot be read is reported now, and not at the first renewal.
        ca.folder.read::<StoredAccount>(&ca.account_file())?;
        Ok(Some(ca))
    }

    /// Orders a certificate with a new key, and checks it.
    pub(super) async fn order(&self, hosts: &Hosts, previous: Option<&Issued>) -> Result<Issued, OrderError> {
        let outcome = bounded(ORDER_TIMEOUT, Box::pin(self.obtain(hosts, previous))).await;
        self.challenges.close_all();
        let issued = Issued::new(outcome?).map_err(OrderError::Unusable)?;
        if !(issued.not_before - CLOCK_SKEW..issued.not_after).contains(&now()) {
            let [from, to, now] = [issued.not_before, issued.not_after, now()].map(shown);
            return Err(OrderError::Unusable(format!(
                "it is valid from {from} to {to}, and this machine's clock says {now}"
            )));
        }
        Ok(issued)
    }

    /// Returns when the CA wants a certificate to be renewed (RFC 9773), and how long that advice holds.
    pub(super) async fn advice(&self, issued: &Issued) -> Result<Option<(Seconds, Duration)>, OrderError> {
        bounded(
            ADVICE_TIMEOUT,
            Box::pin(async move {
                let (Some(account), Some(id)) = (self.stored_account().await?, &issued.id) else {
                    return Ok(None);
                };
                let (information, holds) = account.renewal_info(id).await?;
                let window = information.suggested_window;
                let (start, end) = (window.start.unix_timestamp(), window.end.unix_timestamp());
                Ok::<_, OrderError>(
                    (start < end).then_some((start + (end - start) * Seconds::from(issued.lot) / 256, holds)),
                )
            }),
        )
        .await
    }

    async fn obtain(&self, hosts: &Hosts, previous: Option<&Issued>) -> Result<Stored, OrderError> {
        let mut order = self.place(hosts, previous).await?;
        let status = match self.open_challenges(&mut order, hosts).await? {
            Some(problem) => Err(Error::Api(problem)),
            None => order.poll_ready(&POLLING).await,
        };
        if !matches!(status, Ok(OrderStatus::Ready)) {
            let cause = failed_validation(&mut order).await;
            return Err(cause.or(status.err().map(OrderError::Acme)).unwrap_or(OrderError::Malformed));
        }
        let (request, key) = signing_request(hosts).map_err(OrderError::Request)?;
        order.finalize_csr(request.der()).await?;
        let chain = order.poll_certificate(&POLLING).await?;
        Ok(Stored { directory: self.directory.clone(), hosts: hosts.clone(), obtained_at: now(), chain, key })
    }

    /// Creates an order, and an account if the CA knows none.
    async fn place(&self, hosts: &Hosts, previous: Option<&Issued>) -> Result<Order, OrderError> {
        let identifiers = Vec::from_iter(hosts.iter().cloned().map(Identifier::Dns));
        if let Some(account) = self.stored_account().await? {
            if let Some(contact) = &self.contact
                && let Err(error) = account.update_contacts(&[contact.as_str()]).await
            {
                Notice::warning(format!("cannot update --acme-email: {:.500}", describe(&error))).print();
            }
            // A CA may exempt a replacement from its rate limits. It may also refuse a replacement, but accept a plain order.
            if let Some(id) = previous.and_then(|issued| issued.id.clone()) {
                match account.new_order(&NewOrder::new(&identifiers).replaces(id)).await {
                    Err(error) if !is_problem(&error, "rateLimited") => {}
                    placed => return Ok(placed?),
                }
            }
            match account.new_order(&NewOrder::new(&identifiers)).await {
                Err(error) if is_problem(&error, "accountDoesNotExist") => {}
                placed => return Ok(placed?),
            }
        }
        Ok(self.register().await?.new_order(&NewOrder::new(&identifiers)).await?)
    }

    fn account_file(&self) -> String {
        file_name("account", &self.directory, &Hosts::new())
    }

    async fn stored_account(&self) -> Result<Option<Account>, OrderError> {
        let Some(stored) = self.folder.read::<StoredAccount>(&self.account_file())? else { return Ok(None) };
        let builder = Account::builder_with_http(Box::new(self.client.clone()));
        match builder.from_credentials(stored.credentials).await {
            Err(Error::KeyRejected) => self.folder.set_aside(&self.account_file(), "its key is not valid")?,
            loaded => return Ok(Some(loaded?)),
        }
        Ok(None)
    }

    async fn register(&self) -> Result<Account, OrderError> {
        let contact = self.contact.as_deref();
        let new = NewAccount {
            contact: contact.as_slice(),
            terms_of_service_agreed: self.accepts_terms,
            only_return_existing: false,
        };
        let builder = Account::builder_with_http(Box::new(self.client.clone()));
        let (account, credentials) =
            builder.create(&new, self.directory.clone(), self.binding.as_ref()).await?;
        self.folder.write(&self.account_file(), &StoredAccount { credentials })?;
        Ok(account)
    }

    /// Starts the CA's validation of each host of an order. Returns the problem of a validation that has failed at once.
    async fn open_challenges(&self, order: &mut Order, hosts: &Hosts) -> Result<Option<Problem>, OrderError> {
        let (mut authorizations, mut failure) = (order.authorizations(), None);
        while let Some(authorization) = authorizations.next().await {
            let mut authorization = authorization?;
            let host = authorization.identifier().to_string();
            if !hosts.contains(&host) {
                return Err(OrderError::Malformed);
            }
            if !matches!(authorization.status, AuthorizationStatus::Pending) {
                continue;
            }
            let Some(mut challenge) = authorization.challenge(ChallengeType::TlsAlpn01) else {
                return Err(OrderError::NoChallenge(host));
            };
            self.challenges.open(&host, proof(&host, challenge.key_authorization().digest().as_ref())?)?;
            match challenge.set_ready().await {
                Err(error) if is_problem(&error, "rateLimited") => return Err(error.into()),
                Err(Error::Api(problem)) => failure = failure.or(Some(problem)),
                started => started?,
            }
        }
        Ok(failure)
    }
}

/// Limits the time of an exchange with the CA. instant-acme panics on some malformed URLs, which must not end all renewals.
async fn bounded<T>(
    limit: Duration,
    conversation: BoxFuture<'_, Result<T, OrderError>>,
) -> Result<T, OrderError> {
    let ended = timeout(limit, AssertUnwindSafe(conversation).catch_unwind()).await;
    ended.map_err(|_| OrderError::Timeout)?.unwrap_or(Err(OrderError::Malformed))
}

/// Creates the request for a certificate, and its key in PEM. instant-acme would choose P-384, which makes handshakes slower.
fn signing_request(hosts: &Hosts) -> Result<(CertificateSigningRequest, String), rcgen::Error> {
    let pair = postern_common::new_key_pair()?;
    let mut parameters = CertificateParams::new(Vec::from_iter(hosts.iter().cloned()))?;
    // A CA would take rcgen's default common name for another host.
    parameters.distinguished_name = DistinguishedName::new();
    Ok((parameters.serialize_request(&pair)?, pair.serialize_pem()))
}

/// Creates the certificate of a challenge (RFC 8737, section 3).
fn proof(host: &str, digest: &[u8]) -> Result<CertifiedKey, OrderError> {
    let (pair, mut parameters) =
        (postern_common::new_key_pair()?, CertificateParams::new([host.to_owned()])?);
    parameters.custom_extensions = vec![CustomExtension::new_acme_identifier(digest)];
    let certificate = parameters.self_signed(&pair)?;
    let key =
        rustls::crypto::aws_lc_rs::sign::any_ecdsa_type(&PrivateKeyDer::Pkcs8(pair.serialize_der().into()))?;
    Ok(CertifiedKey::new(vec![certificate.der().clone()], key))
}

/// Returns the hosts whose challenges have failed. An order fails with its first failed challenge, often without a reason.
async fn failed_validation(order: &mut Order) -> Option<OrderError> {
    let (mut authorizations, end) = (order.authorizations(), now() + SETTLING);
    let mut reasons = BTreeMap::new();
    while let Some(Ok(mut authorization)) = authorizations.next().await {
        loop {
            let state = authorization.refresh().await.ok()?;
            let problem = state.challenges.iter().find_map(|challenge| challenge.error.as_ref());
            match (&state.status, problem) {
                (AuthorizationStatus::Pending, None) if now() < end => sleep(Duration::from_secs(1)).await,
                // A valid authorization can have the error of an earlier attempt (RFC 8555, section 8.2).
                (AuthorizationStatus::Valid, _) | (_, None) => break,
                (_, Some(problem)) => {
                    reasons.insert(state.identifier().to_string(), detail(problem));
                    break;
                }
            }
        }
    }
    let why = reasons.values().next()?.clone();
    Some(OrderError::Validation { hosts: reasons.into_keys().collect(), why })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn certificates_are_ordered_for_p256_keys() {
        let (_, key) = signing_request(&Hosts::from(["shop.test".to_owned()])).expect("a request");
        assert!(rcgen::KeyPair::from_pem(&key).expect("a key").is_compatible(&rcgen::PKCS_ECDSA_P256_SHA256));
    }
}

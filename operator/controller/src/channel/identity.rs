//! Authenticates data planes by their ServiceAccount tokens, which also determine the Gateway that they serve.

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use k8s_openapi::api::authentication::v1::{TokenReview, TokenReviewSpec, UserInfo};
use kube::api::PostParams;
use kube::{Api, Client};
use postern_config::ObjectKey;
use postern_translate::workload::{self, AUDIENCE};
use tokio::sync::{Semaphore, watch};

use crate::translate::DesiredState;
use crate::translate::names::workload_name;

/// An authenticated data plane.
#[derive(Clone, Debug, Eq, PartialEq)]
pub struct Identity {
    /// The Gateway that the data plane serves.
    pub gateway: ObjectKey,
    /// Whether clients can still reach the data plane after that Gateway is deleted.
    pub has_lasting_address: bool,
    /// The name of the data plane's pod, for logs.
    pub pod: String,
    /// When the data plane's token expires.
    pub expires: Option<SystemTime>,
}

/// Why authentication failed. The messages reveal nothing about the cluster.
#[derive(Clone, Debug, Eq, PartialEq, thiserror::Error)]
pub enum Denied {
    /// The token is not valid.
    #[error("the token is not valid for the audience `{AUDIENCE}`")]
    Unauthenticated,
    /// The token is valid, and its ServiceAccount is not that of a data plane.
    #[error("the ServiceAccount does not belong to a data plane")]
    Forbidden,
    /// The token could not be reviewed.
    #[error("the token cannot be reviewed at the moment: {0}")]
    Unknown(String),
}

/// Has tokens reviewed by the API server, and accepts only ServiceAccounts that this operator made for its Gateways.
pub struct TokenReviewer {
    client: Client,
    current: watch::Receiver<Option<Arc<DesiredState>>>,
    /// Limits concurrent reviews, so that a flood of tokens does not reach the API server.
    permits: Semaphore,
    /// Limits the concurrent reviews that decide whether a stream with an expiring token ends. Such a stream stays open until its
    /// review is answered, so with `permits` alone a flood of other tokens could keep it open.
    ending_permits: Semaphore,
}

/// Maximum number of concurrent TokenReviews.
const MAX_REVIEWS: usize = 16;
/// Time limit for a TokenReview, including the wait for a permit.
const REVIEW_TIMEOUT: Duration = Duration::from_secs(10);
/// A token that the API server has just accepted counts as valid for at least this long, whatever our clock says, unless its
/// whole lifetime is shorter.
const LEAST_TIME_LEFT: Duration = Duration::from_secs(60);
/// Maximum size of a token in bytes; those of ServiceAccounts have about 1,000.
const MAX_TOKEN_SIZE: usize = 8 * 1024;

impl TokenReviewer {
    /// Creates an authenticator that uses this client.
    pub fn new(client: Client, current: watch::Receiver<Option<Arc<DesiredState>>>) -> Self {
        Self {
            client,
            current,
            permits: Semaphore::new(MAX_REVIEWS),
            ending_permits: Semaphore::new(MAX_REVIEWS),
        }
    }

    async fn review(&self, token: &str, permits: &Semaphore) -> Result<UserInfo, Denied> {
        let unknown = |error: &dyn fmt::Display| Denied::Unknown(error.to_string());
        let _permit = permits.acquire().await.map_err(|error| unknown(&error))?;
        let spec = TokenReviewSpec { token: Some(token.into()), audiences: Some(vec![AUDIENCE.into()]) };
        let review = TokenReview { spec, ..TokenReview::default() };
        let reviews = Api::<TokenReview>::all(self.client.clone());
        let reviewed = reviews.create(&PostParams::default(), &review).await;
        let status = reviewed.map_err(|error| unknown(&error))?.status.unwrap_or_default();
        // An API server without audience support returns none, and then the token may be meant for anyone.
        let is_for_us = status.audiences.iter().flatten().any(|audience| audience == AUDIENCE);
        if status.authenticated != Some(true) || status.error.is_some() || !is_for_us {
            return Err(Denied::Unauthenticated);
        }
        status.user.ok_or(Denied::Unauthenticated)
    }

    /// Returns whether the API server accepts or refuses a token, instead of failing or being unreachable.
    pub async fn gets_verdict(&self, token: &str) -> bool {
        let reviewed = tokio::time::timeout(REVIEW_TIMEOUT, self.review(token, &self.ending_permits)).await;
        !matches!(reviewed, Err(_) | Ok(Err(Denied::Unknown(_))))
    }

    /// Returns the data plane that the token belongs to.
    pub async fn authenticate(&self, token: &str) -> Result<Identity, Denied> {
        if token.is_empty() || token.len() > MAX_TOKEN_SIZE {
            return Err(Denied::Unauthenticated);
        }
        let reviewed = tokio::time::timeout(REVIEW_TIMEOUT, self.review(token, &self.permits)).await;
        let user =
            reviewed.map_err(|_| Denied::Unknown("the API server did not respond in time".into()))??;
        let account = service_account(&user).ok_or(Denied::Forbidden)?;
        let Some(current) = self.current.borrow().clone() else {
            return Err(Denied::Unknown("the operator has not finished reading the cluster yet".into()));
        };
        let gateway = gateway(&current, &account, user.uid.as_deref()).ok_or(Denied::Forbidden)?;
        let has_lasting_address =
            current.translation.plans.get(&gateway).is_some_and(|plan| plan.has_lasting_address);
        Ok(Identity { gateway, has_lasting_address, pod: pod(&user), expires: expiry(token) })
    }
}

/// Returns the ServiceAccount, if the user is one.
fn service_account(user: &UserInfo) -> Option<ObjectKey> {
    let name = user.username.as_deref()?.strip_prefix("system:serviceaccount:")?;
    let (namespace, name) = name.split_once(':')?;
    Some(ObjectKey::new(namespace, name))
}

/// Returns the Gateway that this very ServiceAccount was made for. A ServiceAccount of the same name that was made by somebody
/// else, or for an earlier Gateway, does not count.
fn gateway(current: &DesiredState, account: &ObjectKey, uid: Option<&str>) -> Option<ObjectKey> {
    let made = current.cluster.managed.get(&("ServiceAccount", account.clone()))?;
    if uid.is_none() || made.metadata.uid.as_deref() != uid {
        return None;
    }
    let is_its = |key: &&ObjectKey| {
        current.cluster.objects.gateways.get(*key).is_some_and(|gateway| {
            workload::is_of(&made.metadata, gateway)
                && workload_name(&current.cluster, key, gateway) == *account
        })
    };
    current.translation.plans.keys().filter(|key| key.namespace == account.namespace).find(is_its).cloned()
}

fn pod(user: &UserInfo) -> String {
    let names = user.extra.as_ref().and_then(|extra| extra.get("authentication.kubernetes.io/pod-name"));
    names.and_then(|names| names.first()).cloned().unwrap_or_default()
}

/// Returns when a token expires, according to its claims. The API server has verified them before.
///
/// The API server has also just accepted the token, so it has some time left whatever this machine's clock says. Otherwise its
/// stream would end at once, and the pod would cause one review after the other.
fn expiry(token: &str) -> Option<SystemTime> {
    let payload = URL_SAFE_NO_PAD.decode(token.split('.').nth(1)?).ok()?;
    let claims: serde_json::Value = serde_json::from_slice(&payload).ok()?;
    let [issued, expires] = ["iat", "exp"].map(|claim| claims[claim].as_u64().map(Duration::from_secs));
    let lifetime = expires?.saturating_sub(issued.unwrap_or_default());
    let earliest = SystemTime::now() + LEAST_TIME_LEFT.min(lifetime);
    Some(SystemTime::UNIX_EPOCH.checked_add(expires?)?.max(earliest))
}

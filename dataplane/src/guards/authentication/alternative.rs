//! The refusal of a request that neither credentials nor the service that is their alternative have admitted.

use http::{HeaderMap, StatusCode, header};

use super::Authenticator;
use crate::codec::local_reply::LocalReply;

impl Authenticator {
    /// Combines the service's refusal with the prompt for credentials, since the client can still use either login.
    pub(crate) fn refuse_with(&self, mut refusal: LocalReply, request: &HeaderMap) -> LocalReply {
        let of_service = refusal.headers.clone();
        if matches!(refusal.status, StatusCode::UNAUTHORIZED | StatusCode::FORBIDDEN) {
            refusal = self.challenge(request);
            for cookie in of_service.get_all(header::SET_COOKIE) {
                refusal.headers.append(header::SET_COOKIE, cookie.clone());
            }
        } else {
            refusal.headers.remove(header::WWW_AUTHENTICATE);
            self.challenges(request, &mut refusal.headers);
        }
        for challenge in of_service.get_all(header::WWW_AUTHENTICATE) {
            refusal.headers.append(header::WWW_AUTHENTICATE, challenge.clone());
        }
        refusal
    }
}

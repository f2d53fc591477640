//! Detaches a record from its line, so that it can wait while other logs are read.

use super::{Logged, Record, Text};

impl Record<'_> {
    /// Copies all borrowed texts.
    pub fn into_owned(self) -> Record<'static> {
        Record {
            proxy: self.proxy,
            time: self.time,
            whole_seconds: self.whole_seconds,
            client: self.client,
            method: self.method.map(text),
            https: self.https,
            host: self.host.map(text),
            port: self.port,
            path: text(self.path),
            query: logged(self.query),
            version: self.version,
            headers: self.headers.into_iter().map(|(name, value)| (text(name), value.map(text))).collect(),
            user: logged(self.user),
            status: self.status,
            location: logged(self.location),
            backend: logged(self.backend),
            canary: logged(self.canary),
            route: logged(self.route),
            rule: self.rule,
            listener: self.listener.map(text),
            endpoint: logged(self.endpoint),
            backend_status: self.backend_status,
            is_cached: self.is_cached,
            reason: self.reason.map(text),
            body_bytes: self.body_bytes,
            request_bytes: self.request_bytes,
            duration: self.duration,
            backend_duration: self.backend_duration,
            first_byte: self.first_byte,
        }
    }
}

fn text(text: Text<'_>) -> Text<'static> {
    text.into_owned().into()
}

fn logged(value: Logged<Text<'_>>) -> Logged<Text<'static>> {
    match value {
        Logged::Unknown => Logged::Unknown,
        Logged::Absent => Logged::Absent,
        Logged::Value(value) => Logged::Value(text(value)),
    }
}

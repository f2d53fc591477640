//! The access log: one line of JSON per request, or per connection that is forwarded as it is, with OpenTelemetry
//! attribute names, or a line from a [`template`].
//!
//! Never blocks a request. Each worker buffers lines and hands full buffers to a writer thread, which gives them back. If that
//! cannot keep up or cannot write, buffers are dropped and their lines counted.

mod filter;
mod json;
mod lines;
mod reshape;
pub(super) mod template;

use std::cell::RefCell;
use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use arc_swap::ArcSwapOption;
use opentelemetry_proto::tonic::logs::v1::LogRecord;
use postern_common::lock;
use postern_config::AccessLogSettings;

use self::filter::Outcome;
use self::lines::Lines;
use super::metrics::Metrics;
use super::observation::{Observed, Observer};
use super::otlp;
use super::report::{ConnectionReport, Report};
use crate::net::LogLimit;
use crate::settings::AccessLogOutput;

/// The access log of a plane.
pub(crate) struct AccessLog {
    to: Sender<Batch>,
    has_output: bool,
    queue: Arc<Queue>,
    metrics: Metrics,
}

/// What the workers share with the writer thread, beside the channel to it.
struct Queue {
    settings: ArcSwapOption<AccessLogSettings>,
    /// Takes lines for a collector.
    records: Arc<otlp::Queue<LogRecord>>,
    /// The size of all buffers that wait for the writer, or are being written.
    size: AtomicUsize,
    /// Buffers that were written, for the next lines. Their memory is there already.
    spare: Mutex<Vec<Vec<u8>>>,
}

/// A buffer on its way to the writer.
struct Batch {
    form: Form,
    text: Vec<u8>,
    /// The number of its lines.
    count: u64,
}

/// A buffer is handed to the writer when it reaches this size, or when a flush is due. The writer may have to share the
/// core of a worker, so it should not wake up often.
const FLUSH_SIZE: usize = 256 * 1024;
/// The limit on the size of the queue.
const MAX_QUEUE_SIZE: usize = 4 * 1024 * 1024;
/// The limit on spare buffers.
const MAX_SPARE: usize = 4;

/// How long shutdown waits for the last lines to be written.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(1);

/// What the writer does with the lines of a buffer.
#[derive(Clone, Copy, PartialEq)]
enum Form {
    /// Reshapes, writes and exports them.
    Json,
    /// Writes them as they are.
    Template,
    /// Only exports them, since the output has the lines of a template.
    Export,
}

thread_local! {
    /// The lines of each [`Form`].
    static LINES: RefCell<[Lines; 3]> = RefCell::default();
}

impl AccessLog {
    /// Starts the writer thread.
    pub(crate) fn start(to: AccessLogOutput, metrics: Metrics) -> io::Result<Self> {
        let counts = metrics.clone();
        let queue = Arc::new(Queue {
            settings: ArcSwapOption::empty(),
            records: otlp::Queue::new(move |count| counts.log_lines_dropped(count as u64)),
            size: AtomicUsize::new(0),
            spare: Mutex::default(),
        });
        let has_output = !matches!(to, AccessLogOutput::Off);
        let writer: Box<dyn Write + Send> = match to {
            AccessLogOutput::Off => Box::new(io::sink()),
            AccessLogOutput::Stdout => Box::new(io::stdout()),
            AccessLogOutput::Writer(writer) => writer,
        };
        let ((to, from), of_thread, counts) = (channel(), Arc::clone(&queue), metrics.clone());
        std::thread::Builder::new()
            .name("postern-access-log".into())
            .spawn(move || of_thread.write_all(writer, &from, &counts))?;
        Ok(Self { to, has_output, queue, metrics })
    }

    /// Replaces the settings.
    pub(crate) fn configure(&self, settings: Option<Arc<AccessLogSettings>>) {
        self.queue.settings.store(settings);
    }

    /// Returns the lines that are meant for a collector.
    pub(crate) fn records(&self) -> &Arc<otlp::Queue<LogRecord>> {
        &self.queue.records
    }

    /// Waits for the queued lines to be written, but not for a writer that is stuck.
    pub(crate) fn await_writer(&self) {
        let began = Instant::now();
        while self.queue.size.load(Relaxed) > 0 && began.elapsed() < SHUTDOWN_TIMEOUT {
            std::thread::sleep(Duration::from_millis(1));
        }
    }

    /// Adds the line of a request.
    pub(crate) fn write(&self, report: &Report<'_>) {
        let settings = self.queue.settings.load();
        if self.wants(settings.as_deref(), || report.into()) {
            self.add(Form::Json, |lines| lines.add(report, settings.as_deref()));
        }
    }

    /// Adds the line of a request that was observed.
    pub(crate) fn write_observed(&self, request: &Observed<'_>) {
        let (settings, report) = (self.queue.settings.load(), request.report);
        let settings = settings.as_deref();
        if filter::skips(request, settings) || !self.wants(settings, || report.into()) {
            return;
        }
        let json = |lines: &mut Lines| lines.add(report, settings);
        let Some(templates) = &request.details.observer.templates else { return self.add(Form::Json, json) };
        if self.has_output && !templates.request.is_empty() {
            self.add(Form::Template, |lines| templates.write_request(lines.next_line(), request));
        }
        if settings.is_some_and(|settings| settings.export.is_some()) {
            self.add(Form::Export, json);
        }
    }

    /// Adds the line of a connection that was forwarded as it is.
    pub(crate) fn write_connection(
        &self,
        report: &ConnectionReport<'_>,
        observer: impl FnOnce() -> Option<Arc<Observer>>,
    ) {
        let settings = self.queue.settings.load();
        let settings = settings.as_deref();
        if !self.wants(settings, || report.into()) {
            return;
        }
        let (json, observer) =
            (|lines: &mut Lines| lines.add_connection(report), settings.and_then(|_| observer()));
        let Some(templates) = observer.as_ref().and_then(|observer| observer.templates.as_ref()) else {
            return self.add(Form::Json, json);
        };
        if self.has_output && !templates.connection.is_empty() {
            self.add(Form::Template, |lines| templates.write_connection(lines.next_line(), report));
        }
        if settings.is_some_and(|settings| settings.export.is_some()) {
            self.add(Form::Export, json);
        }
    }

    #[inline]
    fn wants<'a>(&self, settings: Option<&AccessLogSettings>, outcome: impl FnOnce() -> Outcome<'a>) -> bool {
        match settings {
            Some(settings) => (self.has_output || settings.export.is_some()) && outcome().passes(settings),
            None => self.has_output,
        }
    }

    #[inline]
    fn add(&self, form: Form, line: impl FnOnce(&mut Lines)) {
        let full = LINES.with_borrow_mut(|all| {
            let lines = &mut all[form as usize];
            line(lines);
            if lines.count == 1 {
                super::flush::request();
            }
            lines.text.len() >= FLUSH_SIZE
        });
        if full {
            self.flush_form(form);
        }
    }

    /// Hands the buffered lines of this thread to the writer.
    pub(crate) fn flush(&self) {
        [Form::Json, Form::Template, Form::Export].into_iter().for_each(|form| self.flush_form(form));
    }

    fn flush_form(&self, form: Form) {
        let (text, count) = LINES.with_borrow_mut(|all| {
            let lines = &mut all[form as usize];
            if lines.count == 0 {
                return Default::default();
            }
            let room = lock(&self.queue.spare).pop().unwrap_or_else(|| Vec::with_capacity(lines.text.len()));
            (std::mem::replace(&mut lines.text, room), std::mem::take(&mut lines.count))
        });
        if count == 0 {
            return;
        }
        let size = text.len();
        let is_full = self.queue.size.fetch_add(size, Relaxed) + size > MAX_QUEUE_SIZE;
        if is_full || self.to.send(Batch { form, text, count }).is_err() {
            self.queue.size.fetch_sub(size, Relaxed);
            self.metrics.log_lines_dropped(count);
        }
    }
}

impl Queue {
    /// Writes all buffers of the channel until it closes.
    fn write_all(&self, mut writer: Box<dyn Write + Send>, from: &Receiver<Batch>, metrics: &Metrics) {
        let warnings = LogLimit::default();
        for Batch { form, mut text, count } in from {
            let settings = self.settings.load_full().filter(|_| form != Form::Template);
            let reshaped = settings.and_then(|settings| reshape::reshape(&text, &settings, &self.records));
            // A broken destination must not affect traffic.
            if form != Form::Export
                && let Err(error) =
                    writer.write_all(reshaped.as_ref().unwrap_or(&text)).and_then(|()| writer.flush())
            {
                metrics.log_lines_dropped(count);
                if warnings.permits() {
                    tracing::warn!(%error, "cannot write the access log");
                }
            }
            self.size.fetch_sub(text.len(), Relaxed);
            // Others come from workers with so little to do that they need no large one.
            let is_reusable = text.len() >= FLUSH_SIZE;
            text.clear();
            let mut spare = lock(&self.spare);
            if is_reusable && spare.len() < MAX_SPARE {
                spare.push(text);
            }
        }
    }
}

impl Drop for AccessLog {
    fn drop(&mut self) {
        self.await_writer();
    }
}

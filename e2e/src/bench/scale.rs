//! `route-scale` and `listener-set-scale`: many objects at once, and changes beside them.
//!
//! Every application has a Service and an EndpointSlice of its own, which all lead to the same few pods: the control plane and
//! the data plane have the whole work, and the node does not have to run thousands of pods.

use std::time::Duration;

use clap::Args;
use kube::api::DynamicObject;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use super::churn::{Churn, Churning};
use super::fixture::{BACKEND, Fixture, NAMESPACE, POD_PORT, endpoint_slice, namespace, route, service};
use super::meter::{Meter, wait_for_rest};
use super::propagation;
use super::results::Results;
use super::table::{Row, Traffic};
use crate::certificate::Certificate;
use crate::cluster::{Error, wait_for};
use crate::latency::{Expected, peak};
use crate::report::print_line;

/// The size of `route-scale`.
#[derive(Args, Clone)]
pub struct Routes {
    /// Namespaces with routes
    #[arg(long, default_value_t = 50)]
    pub namespaces: usize,
    /// Routes in each namespace, with a backend each
    #[arg(long, default_value_t = 100)]
    pub routes: usize,
    #[command(flatten)]
    pub after: Afterwards,
}

/// The size of `listener-set-scale`.
#[derive(Args, Clone)]
pub struct ListenerSets {
    /// Namespaces with ListenerSets
    #[arg(long, default_value_t = 50)]
    pub namespaces: usize,
    /// ListenerSets in each namespace, with an HTTPS listener and a backend each
    #[arg(long, default_value_t = 50)]
    pub sets: usize,
    /// Routes of each ListenerSet
    #[arg(long, default_value_t = 16)]
    pub routes: usize,
    #[command(flatten)]
    pub after: Afterwards,
}

/// What both tests do once everything is written.
#[derive(Args, Clone, Copy)]
pub struct Afterwards {
    /// Seconds of churn without requests, in which a pod changes every two seconds and a route every second
    #[arg(long, default_value_t = 60)]
    pub seconds: usize,
    /// Routes that are then created under churn and traffic, one after the other
    #[arg(long, default_value_t = 100)]
    pub changes: usize,
    /// Restart Postern's operator at the end, and fail if a replica has had more MiB resident before or after that
    #[arg(long)]
    pub max_operator: Option<f64>,
}

/// What both tests have in common.
struct Scale<'a> {
    fixture: &'a Fixture,
    test: &'static str,
    /// Each is a hostname with a backend, and has the number of its namespace and its number in it.
    applications: Vec<(usize, usize)>,
    namespaces: usize,
    /// Routes of each application.
    routes: usize,
    /// The certificate of all ListenerSets, where the routes are attached to them.
    certificate: Option<Certificate>,
}

/// The route that has traffic while others are created, and its requests per second.
const STEADY: &str = "steady";
const STEADY_RATE: f64 = 100.0;

impl Routes {
    /// Runs the test.
    pub async fn run(&self, fixture: &Fixture, results: &mut Results<'_>) -> Result<(), Error> {
        let (namespaces, applications) = (self.namespaces, applications(self.namespaces, self.routes));
        let scale =
            Scale { fixture, test: "route scale", applications, namespaces, routes: 1, certificate: None };
        scale.run(results, &format!("{} routes", scale.count()), self.after).await
    }
}

impl ListenerSets {
    /// Runs the test.
    pub async fn run(&self, fixture: &Fixture, results: &mut Results<'_>) -> Result<(), Error> {
        let &Self { namespaces, sets, routes, after } = self;
        let (applications, certificate) = (applications(namespaces, sets), Some(Certificate::generate()?));
        let scale =
            Scale { fixture, test: "ListenerSet scale", applications, namespaces, routes, certificate };
        let size = format!("{} ListenerSets, {} routes", namespaces * sets, scale.count());
        scale.run(results, &size, after).await
    }
}

impl Scale<'_> {
    async fn run(&self, results: &mut Results<'_>, size: &str, after: Afterwards) -> Result<(), Error> {
        if after.max_operator.is_some() && !self.fixture.implementation.is_postern() {
            return Err("--max-operator is only for Postern".into());
        }
        self.fill(results, size).await?;
        self.under_churn(results, size, after).await?;
        match after.max_operator {
            Some(limit) => self.across_restart(results, size, limit).await,
            None => Ok(()),
        }
    }

    /// Writes everything. The last route is written when all others are, and the time counts from then until it answers.
    async fn fill(&self, results: &mut Results<'_>, size: &str) -> Result<(), Error> {
        let cluster = &self.fixture.cluster;
        let routes =
            || self.applications.iter().flat_map(|&app| (0..self.routes).map(move |route| (app, route)));
        let (last, last_route) =
            routes().next_back().ok_or("there is no route to create: raise the sizes")?;

        let meter = Meter::start(self.fixture).await?;
        let start = Instant::now();
        let secret = |space| Some(self.certificate.as_ref()?.secret(&namespace(space)));
        print_line(format_args!("        writing {size}"));
        cluster.create_all((0..self.namespaces).filter_map(secret)).await?;
        cluster.create_all(self.applications.iter().flat_map(|&app| self.backend(app))).await?;
        cluster
            .create_all(routes().take(self.count() - 1).map(|(app, route)| self.route(app, route)))
            .await?;
        print_line(format_args!("        all but the last route are written in {:.1?}", start.elapsed()));
        let start = Instant::now();
        cluster.create_one(self.route(last, last_route)).await?;
        self.check(last, last_route..last_route + 1).await?;
        let seconds = Some(start.elapsed().as_secs_f64());
        let repeated = self.check_all().await?;
        results.equal(format_args!("{size}: all answer as soon as the last one does"), repeated, 0);
        let row = self.row("until the last one answers", size.to_owned());
        meter.finish(results, Row { seconds, errors: Some(repeated), ..row }).await
    }

    /// Measures the cost of churn alone, and then new routes and steady requests beside it.
    async fn under_churn(
        &self,
        results: &mut Results<'_>,
        size: &str,
        after: Afterwards,
    ) -> Result<(), Error> {
        let (fixture, mut churn) = (self.fixture, Churn::default());
        fixture.apply_route(&route(STEADY, "0", BACKEND, 80)).await?;
        fixture.client()?.wait_for(STEADY, Expected::Found).await?;

        let meter = Meter::start(fixture).await?;
        let duration = Duration::from_secs(after.seconds as u64);
        churn.during(&fixture.cluster, self, sleep(duration)).await?;
        meter.finish(results, self.row("churn", format!("{size}, {duration:?}"))).await?;

        let meter = Meter::start(fixture).await?;
        let load = fixture.load(STEADY, STEADY_RATE)?;
        let created = propagation::measure(fixture, "new", after.changes);
        let measured = churn.during(&fixture.cluster, self, created).await;
        let traffic = Traffic::report(&load.stop(1).await?);
        let (times, errors) = measured??;
        results.equal("a new route beside them answers 404 and then 200, nothing else", errors, 0);
        results.equal("churn loses no request", traffic.lost, 0);
        let row = Row {
            errors: Some(errors),
            propagation: Some(times.into()),
            traffic: Some(traffic),
            ..self.row("new routes under churn", format!("{} beside {size}", after.changes))
        };
        meter.finish(results, row).await
    }

    /// Checks the peak of the operator's memory so far, and that of new replicas until they have taken over.
    async fn across_restart(&self, results: &mut Results<'_>, size: &str, limit: f64) -> Result<(), Error> {
        let fixture = self.fixture;
        peak::check(&fixture.cluster, results.report, &format!("with {size}"), limit).await?;
        peak::restart_operator(&fixture.cluster).await?;
        // A route that answers shows that the data plane has found a new replica, and its status that one of them leads.
        propagation::measure(fixture, "restarted", 1).await?;
        let has_status = |route: &DynamicObject| route.data["status"]["parents"][0].is_object();
        let routes = fixture.cluster.gateway_api("HTTPRoute", NAMESPACE);
        wait_for(fixture.limit, &routes, "restarted-0", has_status).await?;
        let repeated = self.check_all().await?;
        results.equal(format_args!("{size}: all answer after the restart"), repeated, 0);
        wait_for_rest(fixture).await?;
        peak::check(&fixture.cluster, results.report, "after the restart", limit).await
    }

    fn row(&self, part: &str, size: String) -> Row {
        Row { test: format!("{}: {part}", self.test), size, ..Row::default() }
    }

    /// Returns the number of all routes.
    fn count(&self) -> usize {
        self.applications.len() * self.routes
    }

    /// Returns the objects of an application that its routes need.
    fn backend(&self, app: (usize, usize)) -> impl Iterator<Item = Value> {
        let (namespace, name) = (namespace(app.0), name(app));
        let set = self.certificate.is_some().then(|| listener_set(&namespace, &name));
        let slice = endpoint_slice(&namespace, &name, &name, &self.fixture.pods[..1], POD_PORT);
        [service(&namespace, &name), slice].into_iter().chain(set)
    }

    fn route(&self, app: (usize, usize), number: usize) -> Value {
        let app_name = name(app);
        let mut route = route(&app_name, "0", &app_name, 80);
        route["metadata"] = json!({ "name": format!("{app_name}-{number}"), "namespace": namespace(app.0) });
        let path = json!({ "type": "PathPrefix", "value": format!("/{number}") });
        let backend = json!({ "name": app_name, "port": 80 });
        route["spec"]["rules"] = json!([{ "matches": [{ "path": path }], "backendRefs": [backend] }]);
        if self.certificate.is_some() {
            route["spec"]["parentRefs"] = json!([{ "kind": "ListenerSet", "name": app_name }]);
        }
        route
    }

    /// Waits until all routes answer; returns how many requests had to be repeated.
    async fn check_all(&self) -> Result<usize, Error> {
        let mut repeated = 0;
        for &app in &self.applications {
            repeated += self.check(app, 0..self.routes).await?;
        }
        Ok(repeated)
    }

    /// Waits until these routes of an application answer; returns how many requests had to be repeated.
    async fn check(&self, app: (usize, usize), routes: std::ops::Range<usize>) -> Result<usize, Error> {
        let (name, count) = (name(app), routes.len());
        let mut client = self.fixture.client()?;
        if let Some(certificate) = &self.certificate {
            client = client.with_tls(&certificate.client, &name)?;
        }
        for route in routes {
            client.wait_for_path(&name, &format!("/{route}"), Expected::Found).await?;
        }
        Ok(client.requests - count)
    }
}

/// The applications take turns. There is one at least, or `fill` would have failed.
impl Churning for Scale<'_> {
    fn with_other_pod(&self, change: usize) -> Value {
        let (round, app) =
            (change / self.applications.len(), self.applications[change % self.applications.len()]);
        // In each round the next pod replaces the last one.
        let next = (round + 1) % self.fixture.pods.len();
        endpoint_slice(&namespace(app.0), &name(app), &name(app), &self.fixture.pods[next..=next], POD_PORT)
    }

    fn with_other_match(&self, change: usize) -> Value {
        let mut route = self.route(self.applications[change % self.applications.len()], 0);
        let matches = &mut route["spec"]["rules"][0]["matches"];
        *matches =
            json!([matches[0], { "path": { "type": "PathPrefix", "value": format!("/churn/{change}") } }]);
        route
    }
}

/// Returns so many applications in each namespace.
fn applications(namespaces: usize, each: usize) -> Vec<(usize, usize)> {
    (0..namespaces).flat_map(|space| (0..each).map(move |app| (space, app))).collect()
}

/// Returns the name of an application, which no other namespace has.
fn name((namespace, number): (usize, usize)) -> String {
    format!("app-{namespace}-{number}")
}

fn listener_set(namespace: &str, name: &str) -> Value {
    json!({
        "apiVersion": "gateway.networking.k8s.io/v1", "kind": "ListenerSet",
        "metadata": { "name": name, "namespace": namespace },
        "spec": {
            "parentRef": { "name": "web", "namespace": NAMESPACE },
            "listeners": [{
                "name": "https", "port": 443, "protocol": "HTTPS", "hostname": format!("{name}.example.com"),
                "tls": { "certificateRefs": [{ "name": "certificate" }] },
            }],
        },
    })
}

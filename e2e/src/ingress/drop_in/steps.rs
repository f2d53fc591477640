//! The steps of the guide that all installations take, and the checks of their traffic.

use std::cell::Cell;
use std::time::Duration;

use futures::future::join_all;
use kube::ResourceExt as _;
use kube::api::LogParams;
use tokio::time::sleep;

use super::commands::{Commands, Controller, for_all};
use super::fixture::{EDGE, TENANTS, TIMEOUT, get, kubectl};
use super::traffic::{FORBIDDEN, Traffic};
use crate::cluster::{Cluster, Error, OPERATOR_NAMESPACE, poll};
use crate::ingress::guide::Guide;
use crate::report::{Report, print_line};

/// Whether nginx responds at an address, and whether Postern does.
pub type Responding = [bool; 2];
pub const NGINX: Responding = [true, false];
pub const POSTERN: Responding = [false, true];
/// How long it is observed which proxy responds.
const STAY: Duration = Duration::from_secs(3);
/// The pause of each client before a request, if there is one address.
const PAUSE: Duration = Duration::from_millis(40);
/// The selector of Postern's pods, and that of nginx's without the name of the release.
pub const OF_POSTERN: &str = "app.kubernetes.io/managed-by=postern";
const OF_NGINX: &str = "app.kubernetes.io/managed-by!=postern,app.kubernetes.io/component=controller";

/// The move of one installation.
#[derive(Clone, Copy)]
pub struct Move<'a> {
    pub cluster: &'a Cluster,
    pub guide: &'a Guide,
    pub commands: &'a Commands,
    pub controllers: &'a [Controller],
    /// The clients of each of its addresses.
    pub traffic: &'a [Traffic],
}

impl Move<'_> {
    /// Takes steps while the clients send requests, and then checks what became of those.
    pub async fn under_load(
        self,
        report: &mut Report,
        steps: impl AsyncFnOnce(&mut Report) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let steps = async {
            let result = steps(report).await;
            self.traffic.iter().for_each(|traffic| traffic.is_ending.set(true));
            result
        };
        let pause = PAUSE * u32::try_from(self.traffic.len())?;
        let (result, _) =
            tokio::join!(steps, join_all(self.traffic.iter().map(|traffic| traffic.run(pause))));
        self.judge(report).await?;
        result
    }

    /// Runs commands as a step, after which the failures of requests are named.
    pub async fn step(self, name: &str, commands: &str) -> Result<String, Error> {
        print_line(format_args!("        {name}, after {} requests", self.sent()));
        for traffic in self.traffic {
            name.clone_into(&mut traffic.step.borrow_mut());
        }
        self.guide.run(commands).await
    }

    /// Returns the number of requests so far.
    pub fn sent(self) -> usize {
        self.traffic.iter().map(|traffic| traffic.sent.get()).sum()
    }

    /// Returns which proxies respond at each address for a while.
    pub async fn responding(self) -> Vec<Responding> {
        let counts = || self.traffic.iter().map(|traffic| traffic.responses.each_ref().map(Cell::get));
        let before = Vec::from_iter(counts());
        sleep(STAY).await;
        counts().zip(before).map(|(now, before)| [0, 1].map(|proxy| now[proxy] > before[proxy])).collect()
    }

    /// Step 1. Checks that only these subjects of the controllers differ.
    pub async fn read_verdicts(self, report: &mut Report, changed: &[&str]) -> Result<(), Error> {
        let command = for_all(self.controllers, self.commands.read_verdicts.trim_end());
        let verdicts =
            self.step("reading the verdicts", &format!("exec 2>&1\n{command} || [ $? = 1 ]")).await?;
        let mut differences = verdicts.lines().filter(|line| {
            (line.contains(": changed") || line.contains(": not supported"))
                && !line.starts_with("all Ingresses")
        });
        let is_expected = verdicts.contains(" 0 not supported")
            && changed.iter().all(|subject| verdicts.contains(&format!("{subject}: changed")))
            && differences
                .all(|line| changed.iter().any(|subject| line.contains(&format!("{subject}: changed"))));
        report.check(format!("only {changed:?} differ"), is_expected, &verdicts);
        Ok(())
    }

    /// Step 3, up to the shift. `kinds` are those of the controllers.
    pub async fn apply_values(self, report: &mut Report, kinds: &[&str]) -> Result<(), Error> {
        self.step("applying the values", &self.commands.apply_values).await?;
        for (controller, kind) in self.controllers.iter().zip(kinds) {
            kubectl(&format!("wait {kind}/{} --for=create --timeout=120s", controller.successor())).await?;
            self.guide.run(&controller.named_in(&self.commands.delete_webhook)).await?;
        }
        report.equal("the values move no traffic", self.responding().await, vec![NGINX; self.traffic.len()]);
        report.equal(
            "nor do they start pods",
            kubectl(&format!("get pods -o name -l {OF_POSTERN}")).await?,
            "",
        );
        let edit = kubectl("-n shop annotate ingress web example.com/edited=yes").await;
        report.succeeded("an Ingress can be edited without the webhook", edit);
        Ok(())
    }

    /// Runs commands that shift the traffic of the controller with an index, and checks that only one proxy is left there.
    pub async fn shift(
        self,
        report: &mut Report,
        name: &str,
        commands: &str,
        index: usize,
        to: Responding,
    ) -> Result<(), Error> {
        self.step(name, commands).await?;
        let (release, others) =
            (self.controllers[index].release, if to == NGINX { OF_POSTERN } else { OF_NGINX });
        let pods = format!("get pods -o name -l {others},app.kubernetes.io/instance={release}");
        report
            .eventually(format!("{name}: the other pods stop"), TIMEOUT, "", async || kubectl(&pods).await)
            .await?;
        report.equal(format!("{name}: all traffic has moved"), self.responding().await[index], to);
        Ok(())
    }

    /// Step 4. Checks that nothing of nginx is left, and that Postern finds nothing missing.
    pub async fn remove_nginx(self, report: &mut Report, is_release: bool) -> Result<(), Error> {
        let Self { commands, controllers, .. } = self;
        let labels =
            get(&format!("pods -l {OF_POSTERN}"), r".items[*].metadata.labels.example\.com/may-reach-shop")
                .await?;
        report.check("Postern's pods have the label of nginx's", labels.starts_with("true true"), labels);
        self.step("finishing the values", &commands.finish_values).await?;
        self.step("taking over what stays", &for_all(controllers, &commands.keep)).await?;
        if is_release {
            self.step("making Helm forget", &commands.forget_release).await?;
        }
        for controller in controllers {
            self.step("deleting the rest", &controller.named_in(&commands.delete_rest)).await?;
        }
        report.equal(
            "Helm has no release of nginx",
            self.guide.run(&format!("helm list -n {EDGE} -q")).await?,
            "",
        );
        let rest = "get deployments,daemonsets,serviceaccounts,clusterroles,validatingwebhookconfigurations -o name \
                    -l app.kubernetes.io/name=ingress-nginx,app.kubernetes.io/component!=default-backend";
        report.equal("nothing of nginx is left", kubectl(rest).await?, "");
        for (what, command) in [
            ("`check` finds no problem", "postern check --cluster"),
            ("nor does `status`", "postern status --cluster --ingress-drop-in"),
        ] {
            // Statuses follow a change of the operator after a moment.
            let problems = async || Ok(self.guide.run(command).await.err().map(|error| error.to_string()));
            report.eventually(what, Duration::from_secs(120), None::<String>, problems).await?;
        }
        Ok(())
    }

    /// Uninstalls Postern's chart, and checks that its proxies stay.
    pub async fn uninstall_operator(self, report: &mut Report) -> Result<(), Error> {
        let proxies = async || kubectl(&format!("get pods -o name -l {OF_POSTERN}")).await;
        // The last change of the values replaces pods, which takes as long as they drain.
        let is_settled = async || {
            let earlier = proxies().await?;
            sleep(STAY).await;
            let pods = format!("pods -l {OF_POSTERN}");
            Ok(get(&pods, ".items[*].metadata.deletionTimestamp").await?.is_empty()
                && !get(&pods, ".items[*].status.conditions[*].status").await?.contains("False")
                && proxies().await? == earlier)
        };
        if !poll(TIMEOUT, is_settled).await? {
            return Err(format!("the proxies are still being replaced after {TIMEOUT:?}").into());
        }
        let before = proxies().await?;
        self.step("uninstalling the operator", &format!("helm uninstall postern -n {OPERATOR_NAMESPACE}"))
            .await?;
        let operators = async || kubectl(&format!("-n {OPERATOR_NAMESPACE} get pods -o name")).await;
        report.eventually("the operator goes with its chart", TIMEOUT, "", operators).await?;
        // Longer than the shutdown delay of a pod that would be deleted.
        sleep(Duration::from_secs(20)).await;
        report.equal("the same proxies run", proxies().await?, before);
        report.equal("they get all traffic", self.responding().await, vec![POSTERN; self.traffic.len()]);
        Ok(())
    }

    /// Checks what the clients have seen, and what the backends have logged.
    async fn judge(self, report: &mut Report) -> Result<(), Error> {
        let all = self.traffic.iter();
        let forbidden: usize = all.clone().map(|traffic| traffic.forbidden.get()).sum();
        let admitted = Vec::from_iter(all.clone().flat_map(|traffic| traffic.admitted.take()));
        for (what, failures) in [
            (
                format!("none of {} requests is lost, except in measured gaps", self.sent()),
                all.flat_map(Traffic::lost).collect(),
            ),
            (format!("none of the {forbidden} that must not be served is admitted"), admitted),
        ] {
            let found = format!("{} are, such as {:#?}", failures.len(), &failures[..failures.len().min(10)]);
            report.check(what, failures.is_empty(), found);
        }
        let mut log = String::new();
        for namespace in TENANTS {
            for pod in self.cluster.pods_of(namespace, "web").await? {
                log += &self.cluster.pods(namespace).logs(&pod.name_any(), &LogParams::default()).await?;
            }
        }
        let (all, forbidden) = (log.matches("request made to").count(), log.matches(FORBIDDEN).count());
        report.check(
            format!("the backends have logged {all} requests, and none of those"),
            all > 0 && forbidden == 0,
            forbidden,
        );
        Ok(())
    }
}

/// Checks that a part of some objects comes to have a value.
pub async fn expect(
    report: &mut Report,
    what: &str,
    objects: &str,
    path: &str,
    value: &str,
) -> Result<(), Error> {
    report.eventually(what, Duration::from_secs(60), value, async || get(objects, path).await).await
}

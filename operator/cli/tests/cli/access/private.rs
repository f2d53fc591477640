//! What `postern serve` keeps private: routes with the guard of another implementation, and its state.

use std::process::Command;

use postern_support::folder::Folder;
use postern_support::server::{Server, eventually};

use super::mistakes::{ARGUMENTS, POLICY, ROUTE, SITE, statuses};

const LOGIN: &str = "
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login}
spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: admin}], basicAuth: {users: {name: staff}}}
";

#[test]
fn guard_of_another_implementation_closes_its_route_until_a_valid_policy_replaces_it() {
    let folder = Folder::with("foreign-guard", &[("site.yaml", SITE), ("admin.yaml", ROUTE)]);
    let start = || {
        let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--state=state"]));
        let web = server.listener("default/web main");
        (server, web)
    };
    let (mut server, web) = start();
    assert_eq!(statuses(web), [200; 3]);
    folder.write("login.yaml", LOGIN);
    server.says("cannot apply SecurityPolicy `default/login`");
    assert_eq!(statuses(web), [500, 200, 200]);

    folder.write("login.yaml", POLICY.replace("allow", "alow"));
    server.says("the reload waits: AccessPolicy default/office has an error");
    assert_eq!(statuses(web), [500, 200, 200]);
    drop(server);
    let (_server, web) = start();
    assert_eq!(statuses(web), [500, 200, 200]);

    let own =
        POLICY.replace("default}", "default, annotations: {postern.dev/replaces: SecurityPolicy/login}}");
    folder.write("login.yaml", format!("{LOGIN}---{own}"));
    eventually("the policy", || statuses(web), |now| *now == [403, 200, 200]);
}

#[test]
fn git_adds_the_manifests_and_nothing_of_the_state() {
    for (state, ignored) in [("state", None), (".", None), (".", Some("notes"))] {
        let folder = Folder::with("state-in-git", &[("site.yaml", SITE), ("notes", "# none")]);
        ignored.into_iter().for_each(|line| folder.write(".gitignore", line));
        let ignore_file = || std::fs::read(folder.0.join(state).join(".gitignore")).unwrap_or_default();
        let versions = [(); 2].map(|()| {
            let mut server = Server::start_in(&folder.0, ARGUMENTS.into_iter().chain(["--state", state]));
            server.listener("default/web main");
            eventually("the state", || folder.0.join(state).join("input.state").exists(), |exists| *exists);
            ignore_file()
        });
        assert_eq!(versions[0], versions[1]);
        folder.write(&format!("{state}/input.damaged"), "");
        let git = |arguments: &[&str]| {
            let output =
                Command::new("git").args(arguments).current_dir(&folder.0).output().expect("git runs");
            String::from_utf8_lossy(&output.stdout).into_owned()
        };
        git(&["init", "--quiet"]);
        let untracked = git(&["ls-files", "--others", "--exclude-standard"]);
        let untracked = Vec::from_iter(untracked.lines().filter(|file| !file.ends_with(".gitignore")));
        assert_eq!(untracked, ["notes", "site.yaml"][usize::from(ignored.is_some())..], "--state {state}");
    }
}

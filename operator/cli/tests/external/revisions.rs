//! `postern diff` reads manifests from a Git repository. Needs git.

use std::fs;
use std::process::Command;

use postern_support::folder::Folder;
use postern_support::run::{changed, postern};
use postern_support::transcript::{finish, transcript};

#[test]
fn diff_reads_files_and_folders_of_a_git_revision() {
    let folder = Folder::with_shop("revisions");
    let script = "mkdir -p a/k8s/.hidden && mv shop.yaml a/k8s && echo [ >a/k8s/.hidden/b.yaml && ln -s a/k8s/shop.yaml link.yaml \
        && git init -q && git add . && git write-tree";
    let made = Command::new("sh").args(["-c", script]).current_dir(&folder.0).output().expect("a shell");
    let revision = String::from_utf8_lossy(&made.stdout).trim().to_owned();
    fs::write(folder.0.join("a/k8s/shop.yaml"), changed("shop.yaml", &[("value: /v1}", "value: /v2}")]))
        .expect("a file");
    for (old, code, expected) in [
        ("k8s", 1, "/v2"),
        ("k8s/shop.yaml", 1, "/v2"),
        ("", 1, "/v2"),
        ("./k8s/", 1, "/v2"),
        ("missing", 3, "has no .yaml"),
        ("../link.yaml", 3, "is a link"),
    ] {
        let mut command = postern();
        command.current_dir(folder.0.join("a")).args(["diff", &format!("{revision}:{old}"), "k8s"]);
        let seen = transcript(old, &finish(command, ""));
        assert!(
            seen.contains(&format!("exit code: {code}"))
                && seen.contains(expected)
                && !seen.contains("hidden"),
            "{seen}"
        );
    }
}

/// The names of the files do not fit into a pipe, and neither do their contents.
#[test]
fn each_of_many_files_of_a_revision_has_its_own_text() {
    let folder = Folder::with_shop("revision-files");
    for number in 0..2000 {
        let text = format!(
            "{{apiVersion: v1, kind: Service, metadata: {{name: s{number}}}, spec: {{ports: [{{port: 80}}]}}}}"
        );
        // Files with the same content are one object of Git, and an empty one has no bytes to skip.
        folder.write(&format!("more/{number}.yaml"), if number % 7 == 0 { "" } else { &text });
    }
    let script = "git init -q && git add . && git write-tree";
    let made = Command::new("sh").args(["-c", script]).current_dir(&folder.0).output().expect("a shell");
    let revision = format!("{}:", String::from_utf8_lossy(&made.stdout).trim());
    let mut command = postern();
    command.current_dir(&folder.0).args(["diff", &revision, "."]);
    let seen = transcript("diff", &finish(command, ""));
    assert!(seen.contains("exit code: 0") && !seen.contains("error"), "{seen}");
}

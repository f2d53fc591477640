//! The page's replay is that of `postern replay`, whichever of its inputs changes.

use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::eventually;
use serde_json::json;

use super::Page;
use super::answers::printed;

const QUICKSTART: &str = "../../../../docs/quickstart.yaml";
const LINE: &str = concat!(
    r#"{"time":"2026-01-01T00:00:00Z","http.request.method":"GET","url.scheme":"http","server.address":"cafe.localhost","#,
    r#""server.port":80,"url.path":"/api/orders","http.response.status_code":200,"backend":"cafe/orders:8080"}"#,
    "\n"
);

/// Returns the folder, its page, and the command that prints the same replay.
fn start(name: &str, new: &str) -> (Folder, Page, String) {
    let old = changed(QUICKSTART, &[]);
    let folder = Folder::with(name, &[("old.yaml", &old), ("new.yaml", new), ("access.log", LINE)]);
    let files = format!("-f {0}/new.yaml --against {0}/old.yaml", folder.0.display());
    let log = folder.0.join("access.log").display().to_string();
    (folder, Page::start(&format!("{files} --replay {log}")), format!("replay {files} {log}"))
}

#[test]
fn replay_follows_the_old_files_and_the_log() {
    let (folder, page, command) = start("ui-replay", &changed(QUICKSTART, &[]));
    let first = page.get("replay");
    assert_eq!((&first["report"]["lines"]["same"], &first["undecided"]), (&json!(1), &json!([])));
    let old = changed(QUICKSTART, &[("replacePrefixMatch: /orders", "replacePrefixMatch: /other")]);
    for (file, text, different) in [("old.yaml", old, 1), ("access.log", LINE.repeat(2), 2)] {
        folder.write(file, text);
        let expected = printed(&command);
        assert_eq!(expected["lines"]["different"], different);
        eventually(file, || page.get("replay")["report"].take(), |found| *found == expected);
    }
}

#[test]
fn invalid_route_leaves_replay_and_changes_undecided_with_its_error() {
    let new = changed(
        QUICKSTART,
        &[("- matches:\n        - path: { type: Exact", "- matchs:\n        - path: { type: Exact")],
    );
    let (_folder, page, _) = start("ui-replay-invalid", &new);
    let replay = page.get("replay");
    assert_eq!(replay["report"]["groups"], json!([]));
    assert_eq!(replay["undecided"][1]["hint"], "did you mean `matches`?", "{replay}");
    assert_eq!(replay["undecided"], page.get("diff")["undecided"]);
}

#[test]
fn replay_gives_no_verdict_without_a_gateway() {
    let folder = Folder::with(
        "ui-replay-unexamined",
        &[("all.yaml", &changed(QUICKSTART, &[])), ("access.log", LINE)],
    );
    let replay =
        Page::start(&format!("-f {0}/all.yaml -n other --replay {0}/access.log", folder.0.display()))
            .get("replay");
    assert!(replay["failure"].to_string().contains("has no Gateway"), "{replay}");
}

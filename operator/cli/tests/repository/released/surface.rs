//! No released command, flag, environment variable, admin endpoint, JSON field, chart value, CRD field, metric or channel field disappears.
//!
//! `RECORD=VERSION cargo t --test repository surface` writes the present names into the folder of a new release. Names that
//! were added since the last one are in `added.txt`, which `UPDATE=1` extends.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use clap::CommandFactory;
use serde_json::Value;

use super::{CLASS, DROP_IN, FIRST_RELEASE, RECORDS, WITH_POLICIES, WITH_STATE, run, sample};
use crate::files::{ROOT, files, read};

/// Command lines whose JSON has the fields of their command.
const JSON_EXAMPLES: &[&str] = &[
    "status -f shop.yaml",
    "status -f every-kind.yaml",
    "status -f layer4.yaml",
    "table -f shop.yaml",
    "table -f layer4.yaml",
    "route -f shop.yaml GET http://app.shop.test/canary",
    "route -f shop.yaml GET http://app.shop.test/api/health",
    "route -f shop.yaml GET http://app.shop.test/old",
    "route -f shop.yaml GET http://app.shop.test/v1/users",
    "route -f layer4.yaml --sni a.db.example",
    "route -f ../../../fixtures/policies.yaml GET http://a.test/cart",
    "route -f ../../../fixtures/policies.yaml GET http://a.test/nothing",
    "table -f ../../../fixtures/policies.yaml",
    "policy -f ../../../fixtures/policies.yaml",
    "diff shop.yaml ../../../fixtures/policies.yaml",
    "diff shop.yaml lint.yaml",
    "lint -f lint.yaml",
    "check -f shop.yaml",
    "test -f shop.yaml shop.tests.yaml",
    "test -f lint.yaml shop.tests.yaml",
    "route -f ../../../fixtures/access.yaml GET http://shop.test/api",
    "policy -f ../../../fixtures/access.yaml",
    "lint --open -f ../../../fixtures/access.yaml",
    "diff ../../../fixtures/access.yaml ../../../fixtures/tokens.yaml",
    "diff ../../../fixtures/access.yaml ../../../fixtures/limits.yaml",
    "diff ../../../fixtures/limits.yaml ../../../fixtures/access.yaml",
    "diff ../../../fixtures/guarded.yaml ../../../fixtures/access.yaml",
    "from-envoy-gateway -f ../../../fixtures/envoy-gateway.yaml",
    "from-ingress -f ../../../fixtures/annotated.yaml",
    "from-ingress --live -f ../../../fixtures/annotated.yaml",
    "replay ../0.3.0/access.jsonl -f lint.yaml --all",
    "replay ../0.3.0/access.jsonl -f lint.yaml --against shop.yaml",
    "diff shop.yaml lint.yaml --traffic ../0.3.0/access.jsonl",
];

/// More of them, which get the recorded policies on standard input.
const JSON_EXAMPLES_OF_POLICIES: &[&str] = &[
    "status -f -",
    "table -f -",
    "policy -f -",
    "route -f - GET https://shop.example.com/orders --client 198.51.100.1 --user ada --claim tenant=red",
    "route -f - GET https://shop.example.com/orders --client 192.0.2.1",
    "route -f - GET https://shop.example.com/api/users",
];

/// Those that get the policies of [`WITH_STATE`].
const JSON_EXAMPLES_OF_DROP_IN: &[&str] = &[
    "status",
    "table",
    "policy",
    "route GET https://shop.example.com/pages --http3",
    "test ../0.2.0/failing.tests.yaml",
];

/// Those that get the flags [`CLASS`].
const JSON_EXAMPLES_OF_CLASS: &[&str] = &[
    "status -f ../0.3.0/policies.yaml",
    "policy -f ../0.3.0/policies.yaml",
    "route -f ../0.3.0/policies.yaml GET http://shop.example.com/pages",
];

/// One line for each name, such as `flag serve --dev`.
pub(super) type Names = BTreeSet<String>;

#[test]
fn recorded_names_still_exist_and_all_names_are_recorded() {
    let present = [
        commands(),
        data_plane(),
        variables_and_endpoints(),
        json_fields(),
        chart_values(),
        crd_fields(),
        metrics(),
        channel_fields(),
    ];
    let present: Names = present.into_iter().flatten().collect();
    let (folder, added) = (Path::new(ROOT).join(RECORDS), Path::new(RECORDS).join("added.txt"));
    if let Ok(version) = std::env::var("RECORD") {
        fs::create_dir_all(folder.join(&version)).expect("the folder can be created");
        assert!(!folder.join(&version).join("surface.txt").exists(), "{version} has a record already");
        write(&Path::new(RECORDS).join(version).join("surface.txt"), &present);
        write(&added, &Names::new());
    }
    let mut unrecorded = present.clone();
    for record in files(RECORDS, "txt") {
        let released = read(&record);
        assert!(record == added || released.lines().count() > 600, "{} is incomplete", record.display());
        let gone: Vec<_> =
            released.lines().filter(|name| !present.contains(*name) && !is_hidden_flag(name)).collect();
        assert!(
            gone.is_empty(),
            "deprecate these instead of removing them; {} has them: {gone:#?}",
            record.display()
        );
        released.lines().for_each(|name| _ = unrecorded.remove(name));
    }
    if std::env::var_os("UPDATE").is_some() {
        return write(&added, &read(&added).lines().map(String::from).chain(unrecorded).collect());
    }
    assert!(
        unrecorded.is_empty(),
        "these names are in no record. If users may rely on them, `UPDATE=1 cargo t --test repository surface` adds them to {}, \
         the record of the names that were added since the last release: {unrecorded:#?}",
        added.display()
    );
}

/// Writes a record, by its path from the root.
fn write(record: &Path, names: &Names) {
    let lines: String = names.iter().map(|name| format!("{name}\n")).collect();
    fs::write(Path::new(ROOT).join(record), lines).expect("the record can be written");
}

/// Returns whether the name is that of a flag which is still accepted, though deprecated and left out of the help.
fn is_hidden_flag(name: &str) -> bool {
    let Some(line) = name.strip_prefix("flag ") else { return false };
    // The unknown flag keeps the command from running. Parsing stops earlier if the released one is unknown, too.
    let error = String::from_utf8_lossy(&run(FIRST_RELEASE, &format!("{line} --unknown-flag"), "").stderr)
        .into_owned();
    error.contains("'--unknown-flag'") || error.contains("a value is required")
}

#[test]
fn removed_flag_does_not_count_as_hidden() {
    let flags = ["flag serve --dev", "flag serve --admin", "flag serve --gone", "flag gone --dev"];
    assert_eq!(flags.map(is_hidden_flag), [true, true, false, false]);
}

fn stdout(line: &str) -> String {
    String::from_utf8(run(FIRST_RELEASE, line, "").stdout).expect("the output is UTF-8")
}

/// Returns the commands with their flags and environment variables.
fn commands() -> Names {
    let help = stdout("--help");
    let (_, list) = help.split_once("Commands:\n").expect("the help lists commands");
    let rows = list.lines().take_while(|line| !line.is_empty()).filter(|line| !line.starts_with("   "));
    let mut names = Names::new();
    for command in rows.filter_map(|row| row.split_whitespace().next()) {
        names.insert(format!("command {command}"));
        let help = stdout(&format!("{command} --help"));
        // Descriptions are indented further than flags, and `- ` begins an item of YAML.
        for line in help.lines().filter(|line| !line.starts_with("       ") && !line.starts_with("  - ")) {
            let flags = line.split_whitespace().take_while(|word| word.starts_with('-'));
            names.extend(flags.map(|flag| format!("flag {command} {}", flag.trim_end_matches([',', '.']))));
        }
        let variables =
            help.split("[env:").skip(1).filter_map(|rest| rest.trim_start().split(['=', ']']).next());
        names.extend(variables.map(|variable| format!("env {command} {variable}")));
    }
    names
}

/// Returns the flags and environment variables of `postern-dataplane`.
fn data_plane() -> Names {
    let mut names = Names::new();
    for argument in postern_dataplane::Arguments::command().get_arguments() {
        names.extend(argument.get_long().map(|flag| format!("flag postern-dataplane --{flag}")));
        names.extend(argument.get_env().map(|name| format!("env postern-dataplane {}", name.display())));
    }
    names
}

/// Returns the other variables and the admin endpoints in the manual. The tests that generate the page compare them with the sources.
fn variables_and_endpoints() -> Names {
    let page = read("docs/reference/cli.md");
    let rows = |heading: &str| {
        let (_, section) = page.split_once(&format!("\n## {heading}\n")).expect("the page has the section");
        let lines = section.lines().take_while(|line| !line.starts_with("## "));
        let rows = lines.filter_map(|line| line.strip_prefix("| ")).skip(1);
        Vec::from_iter(rows.map(|row| Vec::from_iter(row.split(" | ").map(|cell| cell.trim_matches('`')))))
    };
    let variables = rows("Environment variables").into_iter().map(|row| format!("variable {}", row[0]));
    let endpoints = rows("Admin endpoints").into_iter().map(|row| format!("endpoint {} {}", row[0], row[1]));
    variables.chain(endpoints).collect()
}

fn json_fields() -> Names {
    let (mut names, policies) = (Names::new(), sample(WITH_POLICIES, "policies.yaml"));
    let newer = sample(WITH_STATE, "policies.yaml");
    for (lines, flags, input) in [
        (JSON_EXAMPLES, "", ""),
        (JSON_EXAMPLES_OF_POLICIES, "", &policies),
        (JSON_EXAMPLES_OF_DROP_IN, DROP_IN, &newer),
        (JSON_EXAMPLES_OF_CLASS, CLASS, ""),
    ] {
        for line in lines {
            let output = run(FIRST_RELEASE, &format!("{line} {flags} -o json"), input);
            let output = serde_json::from_slice(&output.stdout).expect(line);
            add_fields(&mut names, &format!("json {} ", line.split(' ').next().unwrap_or_default()), &output);
        }
    }
    // The fields of converted manifests belong to their kinds.
    names.retain(|name| !(name.starts_with("json from-") && name.contains(" .objects[].")));
    names
}

/// Adds the paths of all fields of a value.
pub(super) fn add_fields(names: &mut Names, path: &str, value: &Value) {
    for (name, field) in value.as_object().into_iter().flatten() {
        let path = format!("{path}.{name}");
        add_fields(names, &path, field);
        names.insert(path);
    }
    value.as_array().into_iter().flatten().for_each(|item| add_fields(names, &format!("{path}[]"), item));
}

/// Adds the fields of a JSON schema, and the values of its enumerations. `*` stands for the keys of a map.
fn add_schema(names: &mut Names, path: &str, schema: &Value) {
    for (name, field) in schema["properties"].as_object().into_iter().flatten() {
        let path = format!("{path}.{name}");
        add_schema(names, &path, field);
        names.insert(path);
    }
    if schema["items"].is_object() {
        add_schema(names, &format!("{path}[]"), &schema["items"]);
    }
    if schema["additionalProperties"].is_object() {
        add_schema(names, &format!("{path}.*"), &schema["additionalProperties"]);
    }
    let values = schema["enum"].as_array().into_iter().flatten().filter(|value| !value.is_null());
    let values = values.map(|value| value.as_str().map_or_else(|| value.to_string(), String::from));
    names.extend(values.map(|value| format!("{path}={value}")));
}

fn chart_values() -> Names {
    let mut names = Names::new();
    for chart in ["postern", "postern-crds"] {
        let schema = serde_json::from_str(&read(format!("charts/{chart}/values.schema.json"))).expect("JSON");
        add_schema(&mut names, &format!("value {chart} "), &schema);
    }
    names
}

fn crd_fields() -> Names {
    let mut names = Names::new();
    for file in files("crds", "yaml") {
        let crd: Value = serde_saphyr::from_str(&read(file)).expect("YAML");
        let versions = crd["spec"]["versions"].as_array().expect("a CRD has versions");
        for version in versions.iter().filter(|version| version["served"] == true) {
            let [crd, name] = [&crd["metadata"], version].map(|it| it["name"].as_str().expect("a name"));
            add_schema(&mut names, &format!("crd {crd} {name} "), &version["schema"]["openAPIV3Schema"]);
        }
    }
    names
}

/// Returns the metrics in the manual. Other tests check that the programs export exactly those.
fn metrics() -> Names {
    let page = read("docs/reference/metrics.md");
    ["Data plane", "Operator", "`postern serve`"]
        .iter()
        .flat_map(|section| postern_support::pages::metrics(&page, section))
        .map(|name| format!("metric {name}"))
        .collect()
}

/// Returns message, number and type of each field. Another test checks that the code is generated from this file.
fn channel_fields() -> Names {
    let proto = read("dataplane/config/proto/config.proto");
    let code: Vec<_> = proto.lines().filter_map(|line| line.split("//").next()).collect();
    let mut names = Names::new();
    for block in code.join(" ").split('}').filter_map(|block| block.trim_start().strip_prefix("message ")) {
        let (message, fields) = block.split_once(" {").expect("a message has fields");
        for (declaration, number) in fields.split(';').filter_map(|field| field.split_once('=')) {
            let kind = declaration.split_whitespace().nth_back(1).expect("a field has a type");
            names.insert(format!("channel {message} {} {kind}", number.trim()));
        }
    }
    names
}

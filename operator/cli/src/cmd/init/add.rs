//! `postern init --add`: inserts hosts into files that the user may have edited. It changes no line, and reads the result back.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use postern_input::file::{io_message, read_regular};
use postern_output::failure::Message;
use postern_standalone::backends::SERVE_AT;
use postern_translate::ingress::fields::is_below;
use postern_translate::kinds::Kind;
use serde_json::Value;

use super::apps::{self, App, MAX_APPS, Parts, Protocol, Taken, Url};

/// Adds the hosts that the manifests lack, and their tests if that file exists. Returns what it has done.
pub fn add(apps: &[App], manifests: &Path, tests: &Path) -> Result<String, Message> {
    let name = manifests.display();
    let refused = |why: String| Message::new(format!("cannot add to `{name}`: {why}"));
    let text = read_regular(manifests).map_err(|error| refused(io_message(&error)))?;
    let objects =
        parse(&text).ok_or_else(|| refused("it is not valid YAML".into()).hint("`lint` shows where"))?;
    let gateway = objects.iter().position(|it| is(it, "Gateway") && it["metadata"]["name"] == "web");
    let gateway =
        gateway.ok_or_else(|| refused("it has no Gateway `web` in the namespace `default`".into()))?;
    let listeners = items(&objects[gateway]["spec"]["listeners"]);
    let all = Vec::from_iter(objects.iter().cloned().chain(neighbors(manifests)));
    let taken = taken(&all, listeners);

    let (mut report, mut new) = (String::new(), Vec::new());
    for app in apps {
        match backends_of(&app.host, &all, listeners)
            .map(|mut it| it.any(|backend| leads_to(backend, &app.url, &taken)))
        {
            None => {
                // A new listener for the host would bypass the policies and the certificate of the listener that covers it now.
                if let Some(listener) = listeners.iter().find(|listener| covers(listener, &app.host)) {
                    let why = format!("the listener {} already serves {}", listener["name"], app.host);
                    return Err(refused(why).hint("add a route for the host to that listener"));
                }
                new.push(app.clone());
            }
            Some(true) => report += &format!("{} is already in {name}\n", app.host),
            Some(false) => {
                return Err(refused(format!("{} is already there, and does not lead to this URL", app.host))
                    .hint("edit its route or its Service"));
            }
        }
    }
    if new.is_empty() {
        return Ok(report);
    }
    if listeners.len() + new.len() > MAX_APPS + 1 {
        return Err(refused(format!("a Gateway has room for {} listeners", MAX_APPS + 1))
            .hint("use a wildcard such as *.example.com"));
    }
    let parts = apps::parts(&new, taken);
    let extended = extend(&text, &objects, gateway, &parts).ok_or_else(|| {
        refused("the Gateway's listeners are not a plain list".into())
            .hint("begin each listener with `- ` on a line of its own")
    })?;
    overwrite(manifests, &text, &extended).map_err(|error| refused(io_message(&error)))?;
    new.iter().for_each(|app| report += &format!("added {} to {name}\n", app.host));
    if all.iter().any(|object| object["kind"] == Kind::AccessPolicy) {
        report += "AccessPolicies for other listeners and routes do not protect a new host\n";
    }
    Ok(report
        + &match add_tests(tests, &parts.tests) {
            Ok(()) => format!("added tests to {}\n", tests.display()),
            Err(error) => format!("added no tests to {}: {}\n", tests.display(), io_message(&error)),
        })
}

fn parse(text: &str) -> Option<Vec<Value>> {
    serde_saphyr::from_multiple(text).ok()
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Returns whether an object is of this kind, and in `default`, where `init` puts its objects.
fn is(object: &Value, kind: &str) -> bool {
    object["kind"] == kind && object["metadata"]["namespace"].as_str().is_none_or(|it| it == "default")
}

/// Returns the objects of the other files in the folder. A new object with the name of one of them would replace it.
fn neighbors(manifests: &Path) -> impl Iterator<Item = Value> {
    let entries =
        fs::read_dir(Path::new(".").join(manifests).with_file_name("")).into_iter().flatten().flatten();
    let paths = entries.map(|entry| entry.path()).filter(move |path| {
        path.file_name() != manifests.file_name()
            && path.extension().is_some_and(|it| it == "yaml" || it == "yml" || it == "json")
    });
    paths.filter_map(|path| parse(&read_regular(&path).ok()?)).flatten()
}

fn taken(objects: &[Value], listeners: &[Value]) -> Taken {
    let names =
        objects.iter().filter(|it| it["kind"] != Kind::Gateway).map(|it| &it["metadata"]).chain(listeners);
    let mut taken = Taken {
        names: names.filter_map(|it| Some(it["name"].as_str()?.into())).collect(),
        ..Taken::default()
    };
    let tls_policies = objects.iter().filter(|it| is(it, "BackendTLSPolicy"));
    let with_tls =
        Vec::from_iter(tls_policies.flat_map(|it| items(&it["spec"]["targetRefs"])).map(|it| &it["name"]));
    for service in objects.iter().filter(|it| is(it, "Service")) {
        let (name, address) = (&service["metadata"]["name"], &service["metadata"]["annotations"][SERVE_AT]);
        for port in items(&service["spec"]["ports"]).iter().filter(|port| port["targetPort"].is_null()) {
            let protocol = if with_tls.contains(&name) {
                Protocol::Https
            } else if port["appProtocol"] == "kubernetes.io/h2c" {
                Protocol::H2c
            } else {
                Protocol::Http
            };
            let number = port["port"].as_u64().and_then(|number| number.try_into().ok());
            if let (Some(name), Some(address), Some(port)) = (name.as_str(), address.as_str(), number) {
                taken
                    .services
                    .entry(Url { protocol, address: address.into(), port })
                    .or_insert_with(|| name.into());
            }
        }
    }
    taken
}

/// Returns the backendRefs of the routes for a host, or `None` if no listener and no route names it.
fn backends_of<'o>(
    host: &str,
    objects: &'o [Value],
    listeners: &[Value],
) -> Option<impl Iterator<Item = &'o Value> + use<'o>> {
    let own = Vec::from_iter(listeners.iter().filter(|it| it["hostname"] == host).map(|it| &it["name"]));
    let routes = Vec::from_iter(objects.iter().map(|it| &it["spec"]).filter(|spec| {
        items(&spec["hostnames"]).iter().any(|name| name == host)
            || items(&spec["parentRefs"]).iter().any(|parent| own.contains(&&parent["sectionName"]))
    }));
    let is_named = !own.is_empty() || !routes.is_empty();
    is_named.then(|| {
        routes.into_iter().flat_map(|spec| items(&spec["rules"])).flat_map(|rule| items(&rule["backendRefs"]))
    })
}

/// Returns whether a listener with TLS takes a host by a wildcard, or because it has no hostname.
fn covers(listener: &Value, host: &str) -> bool {
    let has_tls = listener["protocol"] == "HTTPS" || listener["protocol"] == "TLS";
    has_tls && listener["hostname"].as_str().is_none_or(|wildcard| is_below(host, wildcard))
}

fn leads_to(backend: &Value, url: &Url, taken: &Taken) -> bool {
    taken.services.get(url).is_some_and(|name| backend["name"] == name.as_str())
        && backend["port"] == url.port
}

/// Returns `text` with the new listeners in the Gateway at index `gateway`, and the new objects. All other `objects` are kept.
fn extend(text: &str, objects: &[Value], gateway: usize, parts: &Parts) -> Option<String> {
    let mut expected = objects.to_vec();
    let listeners = expected[gateway].pointer_mut("/spec/listeners")?.as_array_mut()?;
    listeners.extend_from_slice(items(parse(&parts.listeners)?.first()?));
    expected.extend(parse(&parts.objects)?);
    let whole = appended(text, &parts.objects);
    let lines = Vec::from_iter(whole.split_inclusive('\n'));
    let starts = (0..lines.len()).filter(|index| lines[*index].trim_start().starts_with("listeners:"));
    let mut candidates = starts.filter_map(|start| {
        let (indentation, count) = list_at(&lines[start + 1..])?;
        let (before, after) = lines.split_at(start + 1 + count);
        let new = parts.listeners.lines().map(|line| format!("{:indentation$}{}\n", "", &line[4..]));
        Some(before.concat() + &with_line_ends_of(text, &String::from_iter(new)) + &after.concat())
    });
    candidates.find(|candidate| parse(candidate).as_ref() == Some(&expected))
}

/// Returns the indentation of the list with which these lines begin, and how many of them belong to it.
fn list_at(lines: &[&str]) -> Option<(usize, usize)> {
    let depth = |line: &str| line.len() - line.trim_start().len();
    let is_content = |line: &str| !line.trim().is_empty() && !line.trim_start().starts_with('#');
    let is_item = |line: &str| line.split_whitespace().next() == Some("-");
    let indentation = depth(lines.iter().find(|line| is_content(line)).filter(|line| is_item(line))?);
    let is_inside = |line: &str| {
        (depth(line) > indentation && !line.trim().is_empty())
            || (depth(line) == indentation && is_item(line))
    };
    let end = lines.iter().position(|line| is_content(line) && !is_inside(line))?;
    Some((indentation, lines[..end].iter().rposition(|line| is_inside(line))? + 1))
}

fn appended(text: &str, more: &str) -> String {
    let separator = if text.is_empty() || text.ends_with('\n') { "" } else { "\n" };
    text.to_owned() + &with_line_ends_of(text, &format!("{separator}{more}"))
}

fn with_line_ends_of(text: &str, more: &str) -> String {
    if text.contains("\r\n") { more.replace('\n', "\r\n") } else { more.to_owned() }
}

fn add_tests(path: &Path, tests: &str) -> io::Result<()> {
    let text = read_regular(path)?;
    let extended = appended(&text, tests);
    let read = |text: &str| serde_saphyr::from_str::<Vec<Value>>(text).ok();
    let expected = read(&text).zip(read(tests)).map(|(old, new)| [old, new].concat());
    if expected.is_none() || read(&extended) != expected {
        return Err(io::Error::other("it is not a plain list"));
    }
    overwrite(path, &text, &extended)
}

/// Writes a longer text in place, which keeps links, owners and the mounts of containers. The end is written first, so that a
/// full disk leaves the `old` text whole.
fn overwrite(path: &Path, old: &str, new: &str) -> io::Result<()> {
    let file = File::options().write(true).open(path)?;
    let bytes = fs::read(path)?;
    // `old` lacks the byte order mark that the file may have.
    let mark =
        bytes.strip_suffix(old.as_bytes()).filter(|mark| mark.is_empty() || *mark == "\u{feff}".as_bytes());
    let mark = mark.ok_or_else(|| io::Error::other("it has changed meanwhile, or is not in UTF-8"))?;
    let (start, length) = (mark.len() as u64, bytes.len() as u64);
    let (head, tail) = new.as_bytes().split_at(old.len());
    file.write_all_at(tail, length).inspect_err(|_| drop(file.set_len(length)))?;
    file.write_all_at(head, start)?;
    file.sync_all()
}

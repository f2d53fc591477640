//! Renders the settings and the limits of policies.

use postern_explain::describe::policy::Setting;
use postern_explain::describe::policy::limits::CoveringLimit;
use postern_output::columns::Columns;
use postern_output::{DIM, paint};

/// Adds the name of a setting, a text about its origin, and its value to a table. Each part of the value has a row.
pub fn add_rows(setting: &Setting, columns: &mut Columns, origin: &str) {
    let mut parts = setting.described.description.iter();
    columns.row([setting.name, &paint(DIM, origin), parts.next().map_or("", String::as_str)]);
    parts.for_each(|part| columns.row(["", "", part]));
}

/// Renders limits as a table below a title, which is indented by `indent` spaces; empty if there are none.
pub fn limits<'l>(title: &str, indent: usize, limits: impl IntoIterator<Item = &'l CoveringLimit>) -> String {
    let mut columns = Columns::new(indent + 2);
    for limit in limits {
        let origin = paint(DIM, format!("from {}", limit.origin()));
        columns.row([&limit.limit().name, &origin, &limit.summary()]);
        limit.details().iter().for_each(|line| columns.row(["", "", line]));
    }
    let rows = columns.render();
    if rows.is_empty() { rows } else { format!("{:indent$}{title}:\n{rows}", "") }
}

//! Aligns text in columns as kubectl does: two spaces between columns, no borders.

use std::fmt::Write;

use super::escape::escape_line;

/// Rows of cells. Escape codes in cells do not count towards the width.
pub struct Columns {
    rows: Vec<Row>,
    indent: usize,
}

enum Row {
    Cells(Vec<String>),
    Line(String),
}

impl Columns {
    /// Creates an empty table whose rows are indented by `indent` spaces.
    pub fn new(indent: usize) -> Self {
        Self { rows: Vec::new(), indent }
    }

    /// Adds a row.
    pub fn row<const N: usize>(&mut self, cells: [&str; N]) {
        self.cells(cells);
    }

    /// Adds a row of any length.
    pub fn cells(&mut self, cells: impl IntoIterator<Item = impl AsRef<str>>) {
        self.rows.push(Row::Cells(cells.into_iter().map(|cell| escape_line(cell.as_ref())).collect()));
    }

    /// Adds a line outside the columns, indented by four more spaces.
    pub fn line(&mut self, text: impl Into<String>) {
        self.rows.push(Row::Line(escape_line(&text.into())));
    }

    /// Renders one line per row, without trailing spaces.
    pub fn render(&self) -> String {
        let widths = self.widths();
        let mut text = String::new();
        for row in &self.rows {
            let line = match row {
                Row::Line(line) => format!("    {line}"),
                Row::Cells(cells) => cells.iter().zip(&widths).fold(String::new(), |line, (cell, width)| {
                    line + cell + &" ".repeat(width + 2 - visible_width(cell))
                }),
            };
            let _ = writeln!(text, "{}{}", " ".repeat(self.indent), line.trim_end());
        }
        text
    }

    fn widths(&self) -> Vec<usize> {
        let mut widths = Vec::new();
        for row in &self.rows {
            let Row::Cells(cells) = row else { continue };
            widths.resize(widths.len().max(cells.len()), 0);
            for (width, cell) in widths.iter_mut().zip(cells) {
                *width = (*width).max(visible_width(cell));
            }
        }
        widths
    }
}

/// Returns the number of visible characters.
fn visible_width(cell: &str) -> usize {
    anstream::adapter::strip_str(cell).map(|part| part.chars().count()).sum()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{BAD, paint};

    #[test]
    fn escape_codes_do_not_widen_columns() {
        let mut columns = Columns::new(1);
        columns.row(["NAME", "READY", "AGE"]);
        columns.row(["a", &paint(BAD, "no"), "1"]);
        columns.line("because");
        let text = anstream::adapter::strip_str(&columns.render()).to_string();
        assert_eq!(text, " NAME  READY  AGE\n a     no     1\n     because\n");
    }
}

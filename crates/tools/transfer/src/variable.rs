//! The one mapping from the names of a place to environment variables. `import`, `copy`, `export` and `exec` all use it.

use std::collections::BTreeMap;

/// What becomes of lowercase letters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Case {
    /// The default of `exec`. Two names with the same such variable are the same setting.
    Upper,
    /// As in an export, and with `exec --keep-case`.
    Kept,
}

/// Returns the variable of a name within its place: `db/pass-word` is `DB_PASS_WORD`, as in chamber.
pub fn of(name: &str, case: Case) -> String {
    let variable = name.replace(|character: char| !character.is_ascii_alphanumeric(), "_");
    if case == Case::Upper { variable.to_ascii_uppercase() } else { variable }
}

/// Describes the clash of each name that has the same variable as another one. `exec` does not start with such names.
pub(crate) fn clashes<'a>(names: impl Iterator<Item = &'a str>) -> BTreeMap<&'a str, String> {
    let mut names_by_variable: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for name in names {
        names_by_variable.entry(of(name, Case::Upper)).or_default().push(name);
    }

    let mut clashes = BTreeMap::new();
    for (variable, names) in names_by_variable.into_iter().filter(|(_, names)| names.len() > 1) {
        let listed: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let clash = format!("{} would be the same variable, {variable}", crate::abridged(&listed, " and "));
        clashes.extend(names.into_iter().map(|name| (name, clash.clone())));
    }
    clashes
}

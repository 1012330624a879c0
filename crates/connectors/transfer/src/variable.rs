//! The one mapping from the names of a place to environment variables. `import`, `copy`, `export` and `exec` all use it.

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

//! Pages of the documentation that a release served under another path. Bookmarks and links to them keep working.

/// The previous path of each page, and the page that has its subject now. Both are below [`crate::PATH`].
pub(crate) const MOVED: [(&str, &str); 11] = [
    ("docs/access-review.md", "docs/onboarding.md"),
    ("docs/commands.md", "docs/reference.md"),
    ("docs/credentials.md", "docs/command-line.md"),
    ("docs/operators.md", "docs/production.md"),
    ("docs/profiles.md", "docs/benchmarks.md"),
    ("docs/recipes.md", "docs/start.md"),
    ("docs/tags.md", "docs/operations.md"),
    (
        "docs/decisions/0006-join-tokens-are-sealed-claims.md",
        "docs/decisions/0030-the-cluster-records-the-tokens-it-makes.md",
    ),
    (
        "docs/decisions/0007-newcomers-may-vote-on-what-an-absent-node-missed.md",
        "docs/decisions/0029-members-know-each-other-by-their-keys.md",
    ),
    (
        "docs/decisions/0010-each-node-holds-its-share-of-a-rate.md",
        "docs/decisions/0010-nodes-share-a-rate-by-demand.md",
    ),
    (
        "docs/decisions/0016-a-node-renews-its-certificate-with-its-certificate.md",
        "docs/decisions/0029-members-know-each-other-by-their-keys.md",
    ),
];

/// Returns the absolute path of the page that has replaced the one at `path`, which is below [`crate::PATH`].
/// The result has no fragment, so a browser keeps that of the old link.
pub fn redirect(path: &str) -> Option<String> {
    let (_, current) = MOVED.iter().find(|(previous, _)| *previous == path)?;
    Some(format!("{}{current}", crate::PATH))
}

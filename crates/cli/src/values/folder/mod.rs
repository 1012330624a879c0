//! `history`, `rollback`, `edit` and `delete` with `--recursive`. The crate `transfer` plans them, and these files ask and print.

mod commit;
mod delete;
mod deletions;
mod edit;
mod history;
mod rollback;

pub(super) use delete::delete;
pub(super) use edit::edit;
pub(super) use history::history;
pub(super) use rollback::rollback;

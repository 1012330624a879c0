//! Single sign-on in a terminal, and the commands of its administrator.

mod admin;
mod aws_config;
mod browser;
mod cache;
mod login;
mod session;
mod support;

pub use admin::{sessions, sso};
pub(crate) use cache::{default_profile, profile_at, profile_of_project};
pub use login::login;
pub use session::{credentials, logout, whoami};
pub(crate) use support::variable;

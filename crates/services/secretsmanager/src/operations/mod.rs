//! The operations, one module each. `build.rs` registers the operation of every module declared here.

pub(crate) mod associate_cross_account_replica;
pub(crate) mod batch_get_secret_value;
pub(crate) mod cancel_rotate_secret;
pub(crate) mod create_secret;
pub(crate) mod delete_resource_policy;
pub(crate) mod delete_secret;
pub(crate) mod describe_secret;
pub(crate) mod destroy_secret_version;
pub(crate) mod disassociate_cross_account_replica;
pub(crate) mod get_random_password;
pub(crate) mod get_resource_policy;
pub(crate) mod get_secret_value;
pub(crate) mod list_resource_policies;
pub(crate) mod list_secret_logins;
pub(crate) mod list_secret_version_authors;
pub(crate) mod list_secret_version_ids;
pub(crate) mod list_secrets;
pub(crate) mod probe_secret_login;
pub(crate) mod put_resource_policy;
pub(crate) mod put_secret_value;
pub(crate) mod remove_regions_from_replication;
pub(crate) mod replicate_secret_to_regions;
pub(crate) mod restore_secret;
pub(crate) mod rotate_secret;
pub(crate) mod stop_replication_to_replica;
pub(crate) mod tag_resource;
pub(crate) mod untag_resource;
pub(crate) mod update_secret;
pub(crate) mod update_secret_version_stage;
pub(crate) mod validate_resource_policy;

include!(concat!(env!("OUT_DIR"), "/operations.rs"));

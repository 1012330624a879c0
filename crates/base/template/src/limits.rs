//! The limits of this crate.

/// Size of a template in bytes: AWS's limit for templates in S3.
/// <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/cloudformation-limits.html>
pub const TEMPLATE_BYTES_MAX: usize = 1024 * 1024;
/// Bytes that the functions or the loops of a template produce, with all intermediate results. It bounds time and memory.
pub(crate) const EXPANSION_BYTES_MAX: usize = 16 * TEMPLATE_BYTES_MAX;
/// What each value counts towards [`EXPANSION_BYTES_MAX`] in addition to its text.
pub(crate) const VALUE_BYTES: usize = 16;
/// Resources of a template: AWS's limit.
pub(crate) const RESOURCES_MAX: usize = 500;
/// Parameters of a template: AWS's limit.
pub(crate) const PARAMETERS_MAX: usize = 200;
/// Outputs of a template: AWS's limit.
pub(crate) const OUTPUTS_MAX: usize = 200;
/// Mappings of a template: AWS's limit.
pub(crate) const MAPPINGS_MAX: usize = 200;
/// Conditions of a template, and its rules. AWS names no limit.
pub(crate) const CONDITIONS_MAX: usize = 1_000;
/// Different dynamic references of a template: AWS's limit.
pub(crate) const DYNAMIC_REFERENCES_MAX: usize = 60;
/// Blocks of one `Fn::Cidr`: AWS's limit.
pub(crate) const CIDR_BLOCKS_MAX: u32 = 256;
/// Size of a compiled `AllowedPattern` in bytes.
pub(crate) const PATTERN_BYTES_MAX: usize = 10 * 1024 * 1024;
/// Nesting depth of lists and maps. A policy in a template needs 10 levels, and the parser's stack allows many more.
pub(crate) const DEPTH_MAX: usize = 64;
/// Characters of a stack's name: AWS's limit.
pub(crate) const STACK_NAME_CHARS_MAX: usize = 128;

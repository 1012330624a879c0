//! Filters of DescribeParameters and GetParametersByPath.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_ParameterStringFilter.html>, and the older
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_ParametersFilter.html>.

use crate::SsmError;
use crate::listing::{Span, sort_and_merge};
use crate::parameter::public_type;
use crate::path::ParameterPath;
use crate::selector::SelectedVersion;
use crate::tables::{ParameterRecord, canonical};
use crate::tier;
use proto::Enumeration;
use proto::ssm::v1::{ParameterStringFilter, ParametersFilter, ParametersFilterKey};
use state_machine::{AccountId, View};
use std::collections::BTreeSet;

/// AWS's lists of valid values, as its messages show them.
const DESCRIBE_KEYS: &str = "Path, Name, Type, KeyId, Tier";
const BY_PATH_KEYS: &str = "Type, KeyId";
const TYPES: &str = "String, StringList, SecureString";
const TIERS: &str = "Standard, Advanced, Intelligent-Tiering";

/// Filters of a listing. A parameter must pass all of them.
#[derive(Debug)]
pub(crate) struct Filters {
    list: Vec<Filter>,
    text: String,
}

#[derive(Debug)]
struct Filter {
    // Page tokens are bound to the Debug output, so renaming a field invalidates them.
    by: FilterKey,
    how: Comparison,
    values: Vec<String>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
enum FilterKey {
    Name,
    Path,
    Type,
    KeyId,
    Tier,
    DataType,
    Label,
    Tag(String),
    /// `tag:*`: the key or the value of any tag. AWS has no such filter, and no valid tag key is `*`.
    AnyTag,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Comparison {
    Equals,
    BeginsWith,
    Contains,
    OneLevel,
    Recursive,
}

impl Filters {
    /// Reads the filters of DescribeParameters. A request has either the old kind or the new one.
    pub(crate) fn for_describe(old: &[ParametersFilter], new: &[ParameterStringFilter]) -> Result<Self, SsmError> {
        if !old.is_empty() && !new.is_empty() {
            return Err(SsmError::validation("You can use either Filters or ParameterFilters in a single request."));
        }
        let allowed = |by: &FilterKey| *by != FilterKey::Label;
        let translated: Vec<ParameterStringFilter> = old.iter().map(translated).collect();
        Self::parse(if old.is_empty() { new } else { &translated }, DESCRIBE_KEYS, allowed)
    }

    /// Reads the filters of GetParametersByPath.
    pub(crate) fn for_get_by_path(filters: &[ParameterStringFilter]) -> Result<Self, SsmError> {
        Self::parse(filters, BY_PATH_KEYS, |by| matches!(by, FilterKey::Type | FilterKey::KeyId | FilterKey::Label))
    }

    fn parse(
        filters: &[ParameterStringFilter],
        keys: &'static str,
        allowed: impl Fn(&FilterKey) -> bool,
    ) -> Result<Self, SsmError> {
        let mut list = Vec::with_capacity(filters.len());
        let mut seen = BTreeSet::new();
        for filter in filters {
            let key = filter.key.clone().unwrap_or_default();
            let by = FilterKey::parse(&key).filter(&allowed);
            let by = by.ok_or_else(|| SsmError::InvalidFilterKey { key: key.clone(), valid: keys })?;
            if filter.values.is_empty() && !matches!(by, FilterKey::Tag(_) | FilterKey::AnyTag) {
                return Err(SsmError::InvalidFilterValue { key });
            }
            if !seen.insert(key.clone()) {
                return Err(SsmError::DuplicateFilter { key });
            }
            list.push(Filter::parse(by, filter)?);
        }
        let text = format!("{list:?}");
        Ok(Self { list, text })
    }

    /// A string that is equal for equal filters. Page tokens are bound to it.
    pub(crate) fn as_str(&self) -> &str {
        &self.text
    }

    /// Whether the parameter passes all filters. [`Filters::select_version`] then selects the version by label.
    pub(crate) fn matches(&self, parameter: &ParameterRecord) -> bool {
        self.list.iter().all(|filter| filter.matches(parameter))
    }

    /// The version to show of a parameter that passed: the newest version with a requested label, otherwise the newest one.
    pub(crate) fn select_version(
        &self,
        view: &dyn View,
        account: &AccountId,
        parameter: ParameterRecord,
    ) -> SelectedVersion {
        let labels = self.list.iter().find(|filter| filter.by == FilterKey::Label).map(|filter| &filter.values);
        let labelled = |label: &String| Some((*parameter.labels.get(label)?, label.clone()));
        let Some((version, label)) = labels.and_then(|labels| labels.iter().filter_map(labelled).max()) else {
            return SelectedVersion::newest(parameter);
        };
        let found = SelectedVersion::numbered(view, account, parameter, version);
        SelectedVersion { selector: Some(format!(":{label}")), ..found.expect("a label is on a version that is kept") }
    }

    /// The spans that can contain matching parameters, in order. They follow from a filter by name, else by path, else
    /// by tag; without one they cover all parameters. `tag:*` does not use the index, which has a parameter once per tag.
    pub(crate) fn spans(&self, account: &AccountId) -> Vec<Span> {
        let range_filter =
            |by: FilterKey| self.list.iter().find(|filter| filter.by == by && filter.how != Comparison::Contains);
        let tag = || self.list.iter().find(|filter| matches!(filter.by, FilterKey::Tag(_)));
        let Some(filter) = range_filter(FilterKey::Name).or_else(|| range_filter(FilterKey::Path)).or_else(tag) else {
            return vec![Span::with_name_prefix(account, "/")];
        };

        if let FilterKey::Tag(key) = &filter.by
            && filter.values.is_empty()
        {
            return vec![Span::with_tag_value_prefix(account, key, "")];
        }
        let names = filter.values.iter().filter(|value| !value.contains('\0'));
        let span = |value: &String| match (&filter.by, filter.how) {
            (FilterKey::Tag(key), Comparison::Equals) => Span::with_tag_value(account, key, value),
            (FilterKey::Tag(key), _) => Span::with_tag_value_prefix(account, key, value),
            (_, Comparison::Equals) => Span::of_name(account, value),
            // With several paths, one can be below another, so no level may be skipped.
            (_, Comparison::OneLevel) if filter.values.len() == 1 => Span::one_level(account, value),
            _ => Span::with_name_prefix(account, value),
        };
        sort_and_merge(names.map(span).collect())
    }
}

/// Translates an old filter. Names match by prefix, other keys exactly.
fn translated(old: &ParametersFilter) -> ParameterStringFilter {
    let key = old.key.and_then(|key| ParametersFilterKey::try_from(key).ok()).unwrap_or_default();
    let option = if key == ParametersFilterKey::Name { "BeginsWith" } else { "Equals" };
    ParameterStringFilter {
        key: Some(key.aws_name().to_owned()),
        option: Some(option.to_owned()),
        values: old.values.clone(),
    }
}

impl FilterKey {
    fn parse(key: &str) -> Option<Self> {
        Some(match key {
            "Name" => Self::Name,
            "Path" => Self::Path,
            "Type" => Self::Type,
            "KeyId" => Self::KeyId,
            "Tier" => Self::Tier,
            "DataType" => Self::DataType,
            "Label" => Self::Label,
            "tag:*" => Self::AnyTag,
            other => Self::Tag(other.strip_prefix("tag:").filter(|key| !key.is_empty())?.to_owned()),
        })
    }

    /// Parses the option of a filter with this key. The error lists the valid options.
    fn parse_option(&self, option: Option<&str>) -> Result<Comparison, SsmError> {
        let invalid = |valid: &'static str| SsmError::InvalidFilterOption {
            option: option.unwrap_or_default().to_owned(),
            valid,
        };
        match (self, option) {
            (Self::Path, None | Some("OneLevel")) => Ok(Comparison::OneLevel),
            (Self::Path, Some("Recursive")) => Ok(Comparison::Recursive),
            (Self::Path, _) => Err(invalid("Recursive, OneLevel")),
            (_, None | Some("Equals")) => Ok(Comparison::Equals),
            (Self::Label, _) => Err(invalid("Equals")),
            (_, Some("BeginsWith")) => Ok(Comparison::BeginsWith),
            (Self::Name, Some("Contains")) => Ok(Comparison::Contains),
            _ => Err(invalid("BeginsWith, Equals")),
        }
    }

    /// The valid values of an exact filter; `None` if all are.
    fn valid_values(&self) -> Option<&'static str> {
        match self {
            Self::Type => Some(TYPES),
            Self::Tier => Some(TIERS),
            _ => None,
        }
    }
}

impl Filter {
    fn parse(by: FilterKey, filter: &ParameterStringFilter) -> Result<Self, SsmError> {
        let how = by.parse_option(filter.option.as_deref())?;
        if how == Comparison::Equals
            && let Some(valid) = by.valid_values()
        {
            let unknown_value = filter.values.iter().find(|value| !valid.split(", ").any(|known| known == *value));
            if let Some(value) = unknown_value {
                return Err(SsmError::InvalidFilterChoice { value: value.clone(), valid });
            }
        }

        let values = filter.values.iter().map(|value| match (&by, how) {
            (FilterKey::Path, _) => Ok(ParameterPath::parse_filter(value)?.as_str().to_owned()),
            (FilterKey::Name, Comparison::Equals | Comparison::BeginsWith) => Ok(canonical(value).into_owned()),
            _ => Ok(value.clone()),
        });
        let values = values.collect::<Result<_, SsmError>>()?;
        Ok(Self { by, how, values })
    }

    fn matches(&self, parameter: &ParameterRecord) -> bool {
        let version = parameter.newest.as_ref().expect("a parameter has a newest version");
        match &self.by {
            FilterKey::Name => self.matches_value(&canonical(&parameter.name)),
            FilterKey::Path => self.matches_value(&canonical(&parameter.name)),
            FilterKey::Type => self.matches_value(public_type(version.r#type()).aws_name()),
            FilterKey::KeyId => self.matches_value(&version.key_id),
            FilterKey::Tier => self.matches_value(tier::public(version.advanced).aws_name()),
            FilterKey::DataType => self.matches_value(&version.data_type),
            FilterKey::Label => parameter.labels.keys().any(|label| self.matches_value(label)),
            FilterKey::Tag(key) => {
                let own = parameter.tags.iter().find(|tag| tag.key == *key);
                own.is_some_and(|tag| self.values.is_empty() || self.matches_value(&tag.value))
            }
            FilterKey::AnyTag if self.values.is_empty() => !parameter.tags.is_empty(),
            FilterKey::AnyTag => {
                parameter.tags.iter().any(|tag| self.matches_value(&tag.key) || self.matches_value(&tag.value))
            }
        }
    }

    /// True if a property of the parameter matches one of the filter's values.
    fn matches_value(&self, property: &str) -> bool {
        self.values.iter().any(|value| match self.how {
            Comparison::Equals => property == value,
            Comparison::BeginsWith | Comparison::Recursive => property.starts_with(value),
            // As in AWS, only this comparison ignores case.
            Comparison::Contains => property.to_ascii_lowercase().contains(&value.to_ascii_lowercase()),
            Comparison::OneLevel => property.strip_prefix(value.as_str()).is_some_and(|rest| !rest.contains('/')),
        })
    }
}

#[cfg(test)]
mod tests;

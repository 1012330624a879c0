//! Reads the parameters below a path.
//!
//! DescribeParameters with GetParameters returns tiers, and respects a Deny on a single parameter. As single calls, they also have ten
//! times the rate of GetParametersByPath. So that is only for callers who are denied these.

use super::view::{self, NoView};
use super::{Contents, Entry, Keep, Place, Tier, ValueType, is_name_character};
use crate::limits::{DESCRIBED_MAX, FETCHED_MAX, NAME_BYTES_MAX};
use crate::{Progress, ReadError};
use api::Pages;
use futures::future::{try_join, try_join_all};
use proto::ssm::v1::{
    DescribeParametersRequest, DescribeParametersResponse, GetParametersByPathRequest, GetParametersRequest, Parameter,
    ParameterMetadata, ParameterStringFilter,
};
use std::collections::BTreeSet;

type Result<T> = std::result::Result<T, ReadError>;

pub async fn read(place: &Place<'_>, keep: Keep, progress: Progress<'_>) -> Result<Contents> {
    let mut reader = Reader { place, keep, progress, contents: Contents::default() };
    if let Some(names) = place.only.as_ref().filter(|_| !place.is_described) {
        reader.read_named(names).await?;
        return Ok(reader.contents);
    }

    match reader.read_described().await {
        // As in AWS, the permission on a path would also return a parameter that is explicitly denied. Respect the Deny.
        Err(Undescribed::Values(error)) if !is_denied(&error) || error.to_string().contains("explicit deny") => {
            return Err(error);
        }
        Err(Undescribed::List(error)) if !is_denied(&error) => return Err(error),
        Err(_) => {
            reader.contents = Contents::default();
            match &place.only {
                Some(names) => reader.read_named(names).await?,
                None => reader.read_by_path().await?,
            }
        }
        Ok(()) => {}
    }
    Ok(reader.contents)
}

/// Lists the names within the place.
pub async fn names(place: &Place<'_>) -> Result<BTreeSet<String>> {
    let list = describe_all(place);

    // GetValues returns all pages at once, and DescribeParameters has a low request rate.
    let described = match view::read(place.api, std::slice::from_ref(&list)).await {
        Ok(mut results) => results.remove(0)?.parameters,
        Err(NoView::Failed(error)) => return Err(error),
        Err(NoView::Fallback(_)) => api::pages(place.api, list).all(|page| page.parameters).await?,
    };
    check_described(&described)?;
    Ok(described.iter().map(|parameter| place.relative_name(parameter.name()).to_owned()).collect())
}

/// The read that lists all parameters of the place.
pub fn describe_all(place: &Place<'_>) -> DescribeParametersRequest {
    let parameter_filters = vec![path_filter(bare_path(place))];
    DescribeParametersRequest { parameter_filters, max_results: Some(DESCRIBED_MAX), ..Default::default() }
}

/// The read that returns all parameters of the place, without decrypting them.
pub fn get_all(place: &Place<'_>) -> GetParametersByPathRequest {
    GetParametersByPathRequest { path: Some(bare_path(place).to_owned()), recursive: Some(true), ..Default::default() }
}

/// Selects the parameters at any depth below a path.
pub fn path_filter(path: &str) -> ParameterStringFilter {
    let option = Some("Recursive".to_owned());
    ParameterStringFilter { key: Some("Path".to_owned()), option, values: vec![path.to_owned()] }
}

/// True if each level of a relative name is valid.
pub fn is_valid_name(name: &str) -> bool {
    name.split('/').all(|level| !level.is_empty() && level.chars().all(is_name_character))
}

/// Which call has failed in a read by DescribeParameters and GetParameters.
enum Undescribed {
    List(ReadError),
    Values(ReadError),
}

struct Reader<'a> {
    place: &'a Place<'a>,
    keep: Keep,
    progress: Progress<'a>,
    contents: Contents,
}

impl Reader<'_> {
    async fn read_described(&mut self) -> std::result::Result<(), Undescribed> {
        let place = self.place;
        let list = describe_all(place);
        let reads_of_listed = |listed: &DescribeParametersResponse| {
            let names = listed.parameters.iter().map(ParameterMetadata::name);
            reads_of(names.filter(|name| place.is_read(name)))
        };
        match view::read_listed(place.api, &list, reads_of_listed).await {
            Ok((listed, results)) => {
                let described = self.select(listed).map_err(Undescribed::List)?;
                for (described, result) in described.chunks(FETCHED_MAX).zip(results) {
                    let inserted =
                        result.map_err(ReadError::from).and_then(|page| self.insert(page.parameters, described));
                    inserted.map_err(Undescribed::Values)?;
                }
                Ok(())
            }
            Err(NoView::Failed(error)) => Err(Undescribed::List(error)),
            Err(NoView::Fallback(consistency)) => {
                self.contents.consistency = consistency;
                let mut pages = api::pages(place.api, list);
                let first = pages.next().await.map_err(|cause| Undescribed::List(cause.into()))?;
                self.read_pages(pages, first).await.map_err(Undescribed::Values)
            }
        }
    }

    /// Fetches the values of each page while the next page is being described. Omits a parameter that was deleted in between.
    async fn read_pages(
        &mut self,
        mut pages: Pages<'_, DescribeParametersRequest>,
        mut next: Option<DescribeParametersResponse>,
    ) -> Result<()> {
        while let Some(page) = next {
            let described = self.select(page)?;
            let reads = reads_of(described.iter().map(ParameterMetadata::name));
            let fetching = try_join_all(reads.iter().map(|read| api::call(self.place.api, read)));
            let (following, batches) = try_join(pages.next(), fetching).await?;

            for batch in batches {
                self.insert(batch.parameters, &described)?;
            }
            next = following;
        }
        Ok(())
    }

    async fn read_by_path(&mut self) -> Result<()> {
        let read = GetParametersByPathRequest { with_decryption: Some(true), ..get_all(self.place) };
        match view::read(self.place.api, std::slice::from_ref(&read)).await {
            Ok(mut results) => return self.insert(results.remove(0)?.parameters, &[]),
            Err(NoView::Failed(error)) => return Err(error),
            Err(NoView::Fallback(consistency)) => self.contents.consistency = consistency,
        }

        let mut pages = api::pages(self.place.api, read);
        while let Some(page) = pages.next().await? {
            self.insert(page.parameters, &[])?;
        }
        Ok(())
    }

    async fn read_named(&mut self, names: &BTreeSet<String>) -> Result<()> {
        // No parameter has an invalid name, and GetParameters would take a colon in it for a selector.
        let full_names = names.iter().filter(|name| is_valid_name(name)).map(|name| self.place.full_name(name));
        let full_names: Vec<String> = full_names.filter(|name| name.len() <= NAME_BYTES_MAX).collect();
        let reads = reads_of(full_names.iter().map(String::as_str));
        match view::read(self.place.api, &reads).await {
            Ok(results) => return results.into_iter().try_for_each(|result| self.insert(result?.parameters, &[])),
            Err(NoView::Failed(error)) => return Err(error),
            Err(NoView::Fallback(consistency)) => self.contents.consistency = consistency,
        }

        for read in &reads {
            let response = api::call(self.place.api, read).await?;
            self.insert(response.parameters, &[])?;
        }
        Ok(())
    }

    /// Returns the parameters of a page that are to be read.
    fn select(&self, mut page: DescribeParametersResponse) -> Result<Vec<ParameterMetadata>> {
        check_described(&page.parameters)?;
        page.parameters.retain(|parameter| self.place.is_read(parameter.name()));
        Ok(page.parameters)
    }

    /// Adds values, each with what `described` says about it.
    fn insert(&mut self, parameters: Vec<Parameter>, described: &[ParameterMetadata]) -> Result<()> {
        (self.progress)(parameters.len());
        for parameter in parameters {
            let name = parameter.name.clone().ok_or_else(invalid_list)?;
            let entry = entry_of(parameter, described.iter().find(|metadata| metadata.name() == name))?;
            self.contents.insert(self.place.relative_name(&name), entry, self.keep);
        }
        Ok(())
    }
}

/// Returns a value, with what DescribeParameters says about it.
pub fn entry_of(parameter: Parameter, described: Option<&ParameterMetadata>) -> Result<Entry> {
    let value_type = ValueType::of(parameter.r#type()).ok_or_else(invalid_list)?;
    let Parameter { name: Some(name), version: Some(version), arn, value, data_type, .. } = parameter else {
        return Err(invalid_list());
    };
    let value = value.ok_or_else(|| ReadError::Invalid(format!("the response has no value for {name}")))?;

    let mut entry = Entry { value, value_type, version: version.to_string(), arn, data_type, ..Entry::default() };
    if let Some(metadata) = described {
        entry.tier = Tier::of(metadata.tier());
        entry.allowed_pattern.clone_from(&metadata.allowed_pattern);
        entry.description.clone_from(&metadata.description);
        entry.key.clone_from(&metadata.key_id);
    }
    Ok(entry)
}

fn reads_of<'a>(names: impl Iterator<Item = &'a str>) -> Vec<GetParametersRequest> {
    let names: Vec<String> = names.map(str::to_owned).collect();
    let read = |names: &[String]| GetParametersRequest { names: names.to_vec(), with_decryption: Some(true) };
    names.chunks(FETCHED_MAX).map(read).collect()
}

/// An unknown tier is an error, because an entry without a tier is one that the caller may not describe.
fn check_described(described: &[ParameterMetadata]) -> Result<()> {
    let is_valid = |parameter: &ParameterMetadata| {
        parameter.name.is_some() && (parameter.tier.is_none() || Tier::of(parameter.tier()).is_some())
    };
    if described.iter().all(is_valid) { Ok(()) } else { Err(invalid_list()) }
}

fn invalid_list() -> ReadError {
    ReadError::Invalid("a list of parameters is invalid".to_owned())
}

/// The path as policies name it: without a slash at its end.
fn bare_path<'a>(place: &'a Place<'_>) -> &'a str {
    if place.path == "/" { "/" } else { place.path.trim_end_matches('/') }
}

fn is_denied(error: &ReadError) -> bool {
    matches!(error, ReadError::Call(error) if error.is("AccessDenied"))
}

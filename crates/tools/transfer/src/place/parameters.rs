//! Reads the parameters below a path.
//!
//! DescribeParameters with GetParameters returns tiers, and respects a Deny on a single parameter. As single calls, they also have ten
//! times the rate of GetParametersByPath. So that is only for callers who are denied these.

use super::view::{self, NoView, Read};
use super::{Consistency, Contents, Entry, Keep, Place, Tier, ValueType, is_name_character};
use crate::limits::{DESCRIBED_MAX, FETCHED_MAX, NAME_BYTES_MAX};
use crate::{Progress, ReadError};
use futures::future::{try_join, try_join_all};
use serde::Deserialize;
use serde_json::{Value, json};
use std::collections::BTreeSet;

type Result<T> = std::result::Result<T, ReadError>;

/// The response of any of the three operations.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "PascalCase")]
struct Page {
    parameters: Vec<Parameter>,
    next_token: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Parameter {
    name: String,
    #[serde(rename = "Type")]
    value_type: ValueType,
    version: u64,
    #[serde(rename = "ARN")]
    arn: Option<String>,
    value: Option<String>,
    tier: Option<Tier>,
    data_type: Option<String>,
    allowed_pattern: Option<String>,
    description: Option<String>,
    key_id: Option<String>,
}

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
    let mut list = describe_all(place);

    // GetValues returns all pages at once, and DescribeParameters has a low request rate.
    let mut page = match view::read(place.api, std::slice::from_ref(&list)).await {
        Ok(mut results) => parse(results.remove(0)?)?,
        Err(NoView::Failed(error)) => return Err(error),
        Err(NoView::Fallback(_)) => call(place, &list).await?,
    };
    let mut names = BTreeSet::new();
    loop {
        names.extend(page.parameters.iter().map(|parameter| place.relative_name(&parameter.name).to_owned()));
        let Some(token) = page.next_token else { return Ok(names) };
        list.request["NextToken"] = token.into();
        page = call(place, &list).await?;
    }
}

/// The read that lists all parameters of the place.
pub fn describe_all(place: &Place<'_>) -> Read {
    let filters = json!([{"Key": "Path", "Option": "Recursive", "Values": [bare_path(place)]}]);
    Read { operation: "DescribeParameters", request: json!({"ParameterFilters": filters, "MaxResults": DESCRIBED_MAX}) }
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
        let reads_of_listed = |listed: &Value| {
            let mut names = listed_names(listed);
            names.retain(|name| place.is_read(name));
            reads_of(&names)
        };
        match view::read_listed(place, &list, reads_of_listed).await {
            Ok((listed, results)) => {
                let mut described = parse(listed).map_err(Undescribed::List)?.parameters;
                described.retain(|parameter| place.is_read(&parameter.name));
                for (described, result) in described.chunks(FETCHED_MAX).zip(results) {
                    let page = result.map_err(ReadError::from).and_then(parse);
                    page.and_then(|page| self.insert(page, described)).map_err(Undescribed::Values)?;
                }
                Ok(())
            }
            Err(NoView::Failed(error)) => Err(Undescribed::List(error)),
            Err(NoView::Fallback(consistency)) => {
                self.contents.consistency = consistency;
                let first = call(place, &list).await.map_err(Undescribed::List)?;
                self.read_pages(list, first).await.map_err(Undescribed::Values)
            }
        }
    }

    /// Fetches the values of each page while the next page is being described. Omits a parameter that was deleted in between.
    async fn read_pages(&mut self, mut list: Read, mut page: Page) -> Result<()> {
        let place = self.place;
        while !page.parameters.is_empty() || page.next_token.is_some() {
            page.parameters.retain(|parameter| place.is_read(&parameter.name));
            let names: Vec<&str> = page.parameters.iter().map(|parameter| parameter.name.as_str()).collect();
            let reads = reads_of(&names);
            list.request["NextToken"] = json!(page.next_token);
            let describing =
                async { if page.next_token.is_some() { call(place, &list).await } else { Ok(Page::default()) } };
            let (next, batches) =
                try_join(describing, try_join_all(reads.iter().map(|read| call(place, read)))).await?;

            for batch in batches {
                self.insert(batch, &page.parameters)?;
            }
            page = next;
        }
        Ok(())
    }

    async fn read_by_path(&mut self) -> Result<()> {
        let request = json!({"Path": bare_path(self.place), "Recursive": true, "WithDecryption": true});
        self.read_all(vec![Read { operation: "GetParametersByPath", request }]).await
    }

    async fn read_named(&mut self, names: &BTreeSet<String>) -> Result<()> {
        // No parameter has an invalid name, and GetParameters would take a colon in it for a selector.
        let full_names = names.iter().filter(|name| is_valid_name(name)).map(|name| self.place.full_name(name));
        let full_names: Vec<String> = full_names.filter(|name| name.len() <= NAME_BYTES_MAX).collect();
        self.read_all(reads_of(&full_names.iter().map(String::as_str).collect::<Vec<_>>())).await
    }

    /// Runs reads that return values without their descriptions.
    async fn read_all(&mut self, reads: Vec<Read>) -> Result<()> {
        match view::read(self.place.api, &reads).await {
            Ok(results) => results.into_iter().try_for_each(|result| self.insert(parse(result?)?, &[])),
            Err(NoView::Failed(error)) => Err(error),
            Err(NoView::Fallback(consistency)) => self.read_singly(reads, consistency).await,
        }
    }

    async fn read_singly(&mut self, reads: Vec<Read>, consistency: Consistency) -> Result<()> {
        self.contents.consistency = consistency;
        for mut read in reads {
            loop {
                let mut page = call(self.place, &read).await?;
                let token = page.next_token.take();
                self.insert(page, &[])?;
                let Some(token) = token else { break };
                read.request["NextToken"] = token.into();
            }
        }
        Ok(())
    }

    /// Adds the values of a page, each with what `described` says about it.
    fn insert(&mut self, page: Page, described: &[Parameter]) -> Result<()> {
        (self.progress)(page.parameters.len());
        for Parameter { name, value_type, version, arn, value, data_type, .. } in page.parameters {
            let value = value.ok_or_else(|| ReadError::Invalid(format!("the response has no value for {name}")))?;
            let mut entry =
                Entry { value, value_type, version: version.to_string(), arn, data_type, ..Entry::default() };
            if let Some(metadata) = described.iter().find(|metadata| metadata.name == name) {
                entry.tier = metadata.tier;
                entry.allowed_pattern.clone_from(&metadata.allowed_pattern);
                entry.description.clone_from(&metadata.description);
                entry.key.clone_from(&metadata.key_id);
            }
            self.contents.insert(self.place.relative_name(&name), entry, self.keep);
        }
        Ok(())
    }
}

/// The full names in a response of DescribeParameters or GetParametersByPath.
pub fn listed_names(listed: &Value) -> Vec<&str> {
    let parameters = listed["Parameters"].as_array().into_iter().flatten();
    parameters.map(|parameter| parameter["Name"].as_str().unwrap_or_default()).collect()
}

fn reads_of(names: &[&str]) -> Vec<Read> {
    let read = |names| Read { operation: "GetParameters", request: json!({"Names": names, "WithDecryption": true}) };
    names.chunks(FETCHED_MAX).map(read).collect()
}

async fn call(place: &Place<'_>, read: &Read) -> Result<Page> {
    parse(place.call("ssm", read.operation, &read.request).await?)
}

fn parse(response: Value) -> Result<Page> {
    // serde's error could quote a value.
    serde_json::from_value(response).map_err(|_| ReadError::Invalid("a list of parameters is invalid".to_owned()))
}

/// The path as policies name it: without a slash at its end.
pub fn bare_path<'a>(place: &'a Place<'_>) -> &'a str {
    if place.path == "/" { "/" } else { place.path.trim_end_matches('/') }
}

fn is_denied(error: &ReadError) -> bool {
    matches!(error, ReadError::Call(error) if error.is("AccessDenied"))
}

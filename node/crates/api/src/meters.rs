//! Meters: import, list, remove, enable and disable.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::meters_server::Meters;
use base::clock::cluster_now;
use imbl::OrdMap;
use imports::meter_message;
use message_codes::coded;
use metering_model::meter::{LineId, MeterId};
use plant_state::plant::Selector;
use plant_state::registry::Meter;
use plant_state::{Entry, State};
use status::silent_meters::ListedMeter;
use tonic::{Request, Response, Status};

use super::names::{find_line, find_meter, id_of};
use super::page::{Page, rows};
use super::place_index::PlaceIndex;
use super::search::{MeterSearch, Search};
use super::selection::selector;
use super::{Admin, place_search, places, profiles, run_blocking, sorted_meters};

/// So many meters are sorted for one page of a list. Of more, a page is found sooner among all names, which are sorted already.
const SORTED_METERS_MAX: u32 = 20_000;
/// A search with fewer digits is not taken for a serial number.
const SERIAL_DIGITS_MIN: usize = 6;
const SERIAL_TIMEOUT: Duration = Duration::from_secs(5);

impl Meters for Admin {
    calls! {
        import(api::ImportMetersRequest) -> api::ImportReply = import_meters;
        list(api::ListMetersRequest) -> api::ListMetersReply = list_meters;
        get(api::GetMeterRequest) -> api::Meter = get_meter;
        get_valve(api::GetMeterRequest) -> api::Valve = valve_of_meter;
        remove(api::RemoveMeterRequest) -> api::RemoveMeterReply = remove_meter;
        set_enabled(api::SetMeterEnabledRequest) -> api::Meter = set_meter_enabled;
        list_silent(api::ListSilentRequest) -> api::ListSilentReply = list_silent;
        list_places(api::ListPlacesRequest) -> api::ListPlacesReply = list_places;
        list_profiles(api::ListProfilesRequest) -> api::ListProfilesReply = list_profiles;
        get_profile(api::GetProfileRequest) -> api::GetProfileReply = get_profile;
    }

    async fn check_profile(
        &self,
        request: Request<api::CheckProfileRequest>,
    ) -> Result<Response<api::CheckProfileReply>, Status> {
        self.with_timeout(run_blocking(move || profiles::check(request.get_ref()))).await
    }
}

impl Admin {
    async fn import_meters(&self, request: api::ImportMetersRequest) -> Result<api::ImportReply, Status> {
        let api::ImportMetersRequest { meters, options, .. } = request;
        self.import(meters, options).await
    }

    pub(crate) async fn list_meters(&self, request: api::ListMetersRequest) -> Result<api::ListMetersReply, Status> {
        let state = self.read().await?.state;
        let needs_silent = request.only_silent || request.with_silent;
        let silent = if needs_silent { self.all_silent_meters().await? } else { Arc::default() };
        let with_silent = request.with_silent;
        let filter = Filter::new(&state, request, &silent)?;
        let mut reply = self.filtered_meters(Arc::clone(&state), filter).await?;
        if with_silent {
            let listed: HashSet<_> = reply.meters.iter().map(|meter| MeterId(meter.id)).collect();
            let silent = silent.iter().filter(|silent| listed.contains(&silent.meter.id));
            reply.silent = silent.map(|silent| silent.message(&state)).collect();
        }
        Ok(reply)
    }

    async fn filtered_meters(&self, state: Arc<State>, filter: Filter) -> Result<api::ListMetersReply, Status> {
        if !filter.request.search.trim().is_empty() {
            return self.search(state, filter).await;
        }
        let admin = self.clone();
        run_blocking(move || {
            let request = &filter.request;
            if !request.sort.is_empty() {
                let limit = rows(request.limit, &admin.config.admin)? as usize;
                return sorted(&state, &admin.place_index(&state), &filter, limit);
            }
            let page = Page::new(request.limit, &request.page_token, &admin.config.admin)?;
            Ok(list(&state, &admin.place_index(&state), &filter, page))
        })
        .await
    }

    async fn get_meter(&self, request: api::GetMeterRequest) -> Result<api::Meter, Status> {
        meter_named(&self.read().await?.state, &request.name)
    }

    async fn remove_meter(&self, request: api::RemoveMeterRequest) -> Result<api::RemoveMeterReply, Status> {
        let name = request.name;
        let name = find_meter(&self.read().await?.state, &name)?.name.clone();
        self.propose(Entry::RemoveMeter { at: cluster_now(), name }).await.map(|_| api::RemoveMeterReply {})
    }

    async fn set_meter_enabled(&self, request: api::SetMeterEnabledRequest) -> Result<api::Meter, Status> {
        let api::SetMeterEnabledRequest { name, enabled, .. } = request;
        let name = find_meter(&self.read().await?.state, &name)?.name.clone();
        self.propose(Entry::SetMeterEnabled { at: cluster_now(), name: name.clone(), enabled }).await?;
        meter_named(&self.state(), &name)
    }

    async fn list_silent(&self, request: api::ListSilentRequest) -> Result<api::ListSilentReply, Status> {
        let limit = rows(request.limit, &self.config.admin)? as usize;
        let meters = self.all_silent_meters().await?;
        let (admin, state) = (self.clone(), self.state());
        run_blocking(move || silent_page(&state, &admin.place_index(&state), &meters, &request, limit)).await
    }

    async fn list_places(&self, request: api::ListPlacesRequest) -> Result<api::ListPlacesReply, Status> {
        let api::ListPlacesRequest { within, search } = request;
        if !search.trim().is_empty() {
            let state = self.read().await?.state;
            return run_blocking(move || Ok(place_search::find(&state.registry, &search))).await;
        }
        let silent = self.all_silent_meters().await?;
        let (admin, state) = (self.clone(), self.state());
        run_blocking(move || places::within(&state, &admin.place_index(&state), &within, &silent)).await
    }

    async fn search(&self, state: Arc<State>, filter: Filter) -> Result<api::ListMetersReply, Status> {
        let limit = rows(filter.request.limit, &self.config.admin)? as usize;
        let (all, texts) = (self.cluster.state().state, self.meter_search.clone());
        tokio::spawn(texts.clone().forget_later());
        let (visible, asked) = (Arc::clone(&state), filter.clone());
        let found = run_blocking(move || search(&texts, &all, &visible, &asked, limit)).await?;
        let is_nothing = found == api::ListMetersReply::default() && filter.request.page_token.is_empty();
        Ok(if is_nothing { self.search_reported(&state, &filter, limit).await } else { found })
    }

    /// By the serial numbers that meters report, which only the database knows. The search does not fail with the database.
    async fn search_reported(&self, state: &State, filter: &Filter, limit: usize) -> api::ListMetersReply {
        let serial = filter.request.search.trim();
        if serial.contains(' ') || serial.bytes().filter(u8::is_ascii_digit).count() < SERIAL_DIGITS_MIN {
            return api::ListMetersReply::default();
        }
        let reporting = tokio::time::timeout(SERIAL_TIMEOUT, self.reader.meters_reporting(serial)).await;
        let reporting = reporting.ok().and_then(Result::ok).unwrap_or_default();
        let meters = reporting.iter().filter_map(|id| state.registry.meter(MeterId(*id)));
        let meters = meters.filter(|meter| filter.admits(state, meter));
        let meters = meters.take(limit).map(|meter| meter_message(state, meter)).collect();
        api::ListMetersReply { meters, ..Default::default() }
    }
}

/// Which meters a request for a list is about, apart from its search.
#[derive(Debug, Clone)]
struct Filter {
    request: api::ListMetersRequest,
    line: Option<LineId>,
    selector: Option<Selector>,
    /// `None`: silent or not.
    silent: Option<HashSet<MeterId>>,
}

impl Filter {
    fn new(state: &State, request: api::ListMetersRequest, silent: &[ListedMeter]) -> Result<Self, Status> {
        Ok(Self {
            line: (!request.line.is_empty()).then(|| find_line(state, &request.line)).transpose()?.map(|line| line.id),
            selector: selector(state, &request.selector)?,
            silent: request.only_silent.then(|| silent.iter().map(|silent| silent.meter.id).collect()),
            request,
        })
    }

    fn admits(&self, state: &State, meter: &Meter) -> bool {
        meter.name.contains(&self.request.name_contains)
            && self.line.is_none_or(|line| meter.line == line)
            && self.silent.as_ref().is_none_or(|silent| silent.contains(&meter.id))
            && self.request.without.iter().all(|label| places::lacks(&state.registry, meter, label))
            && self.selector.as_ref().is_none_or(|selector| state.registry.is_selected(meter, selector))
    }
}

/// A token is the last meter that was looked at.
fn search(
    texts: &MeterSearch,
    all: &State,
    visible: &State,
    filter: &Filter,
    limit: usize,
) -> Result<api::ListMetersReply, Status> {
    let token = &filter.request.page_token;
    let after = if token.is_empty() { None } else { Some(id_of(token).ok_or_else(|| wrong_token(token))?) };
    let asked = Search { text: &filter.request.search, line: filter.line, after: after.map(MeterId), limit };
    let found = texts.find(&all.registry, &visible.registry, &asked, |meter: &Meter| filter.admits(visible, meter));
    let meters = found.meters.iter().filter_map(|id| visible.registry.meters.get(id));
    Ok(api::ListMetersReply {
        meters: meters.map(|meter| meter_message(visible, meter)).collect(),
        next_page_token: found.next.map(|meter| format!("#{meter}")).unwrap_or_default(),
        ..Default::default()
    })
}

fn wrong_token(token: &str) -> Status {
    coded!(error::PageTokenOfNoSearch { token }).invalid_argument()
}

fn silent_page(
    state: &State,
    index: &PlaceIndex,
    meters: &[ListedMeter],
    request: &api::ListSilentRequest,
    limit: usize,
) -> Result<api::ListSilentReply, Status> {
    let selector = selector(state, &request.selector)?;
    let selected = index.selected_silent(&state.registry, selector.as_ref(), meters).flat_map(|line| line.selected);
    let has_cause = |silent: &ListedMeter| {
        (request.code.is_empty() || request.code == silent.why.code)
            && (request.subject.is_empty() || request.subject == silent.why.subject)
    };
    let meters: Vec<_> = selected.filter(|silent| has_cause(silent)).collect();
    let total = u32::try_from(meters.len()).unwrap_or(u32::MAX);
    if !request.sort.is_empty() {
        let (sort, page) = ((&*request.sort, sorted_meters::SILENT_COLUMNS), (&*request.page_token, limit));
        let (page, next_page_token) = sorted_meters::page(&state.registry, meters, sort, page)?;
        return Ok(api::ListSilentReply {
            meters: page.iter().map(|it| it.message(state)).collect(),
            next_page_token,
            total,
        });
    }
    // A token is the line and the meter that the page before ended with.
    let before = meters.partition_point(|silent| token(silent.names()) <= request.page_token);
    let mut rest = meters.into_iter().skip(before);
    let page: Vec<_> = rest.by_ref().take(limit).map(|silent| silent.message(state)).collect();
    let last = page.last().filter(|_| rest.next().is_some());
    let next_page_token = last.map(|last| token((&last.line, &last.meter))).unwrap_or_default();
    Ok(api::ListSilentReply { meters: page, next_page_token, total })
}

fn token((line, meter): (&str, &str)) -> String {
    format!("{line}\0{meter}")
}

fn meter_named(state: &State, name: &str) -> Result<api::Meter, Status> {
    find_meter(state, name).map(|meter| meter_message(state, meter))
}

/// The names of all meters on the lines that `selector` is about, unless these are very many.
fn few_names<'a>(state: &'a State, index: &PlaceIndex, selector: &Selector) -> Option<OrdMap<String, &'a Meter>> {
    let lines = index.lines(&state.registry, Some(selector));
    let are_few = lines.iter().map(|(_, meters)| meters.count).sum::<u32>() <= SORTED_METERS_MAX;
    let meters = lines.iter().flat_map(|(line, _)| state.registry.meters_of(line.id));
    are_few.then(|| meters.map(|meter| (meter.name.clone(), meter)).collect())
}

fn sorted(state: &State, index: &PlaceIndex, filter: &Filter, limit: usize) -> Result<api::ListMetersReply, Status> {
    let request = &filter.request;
    let selector = filter.selector.clone().unwrap_or_else(|| Selector::from_iter([]));
    let all = index.selected(&state.registry, &selector).filter(|meter| filter.admits(state, meter));
    let sort = (&*request.sort, sorted_meters::METER_COLUMNS);
    let (page, next_page_token) = sorted_meters::page(&state.registry, all, sort, (&request.page_token, limit))?;
    let meters = page.iter().map(|meter| meter_message(state, meter)).collect();
    Ok(api::ListMetersReply { meters, next_page_token, ..Default::default() })
}

fn list(state: &State, index: &PlaceIndex, filter: &Filter, page: Page<'_>) -> api::ListMetersReply {
    let show = |_: &str, meter: &Meter| filter.admits(state, meter).then(|| meter_message(state, meter));
    let (meters, next_page_token) =
        match filter.selector.as_ref().and_then(|selector| few_names(state, index, selector)) {
            Some(few) => page.take(&few, show),
            None => {
                let all = state.registry.meters_by_name(page.start());
                page.take_from(all.map(|meter| (meter.name.as_str(), meter)), show)
            }
        };
    api::ListMetersReply { meters, next_page_token, ..Default::default() }
}

#[cfg(test)]
mod tests {
    use base::config;
    use status::testing;

    use super::*;
    use crate::place_index::PlaceIndexes;

    fn listed(request: &api::ListMetersRequest) -> Result<(Vec<String>, String), Status> {
        let page = Page::new(request.limit, &request.page_token, &config::Admin::default())?;
        let state = testing::cluster_of_three();
        let filter = Filter::new(&state, request.clone(), &[ListedMeter::sample(&state, "m2", 0, "")])?;
        let reply = list(&state, &PlaceIndexes::default().of(String::new(), &state.registry), &filter, page);
        let names = reply.meters.into_iter().filter_map(|meter| meter.spec).map(|spec| spec.name).collect();
        Ok((names, reply.next_page_token))
    }

    #[test]
    fn silent_meters_are_listed_a_page_at_a_time_and_by_cause() {
        let (state, mut token, mut seen) = (testing::cluster_of_three(), String::new(), Vec::new());
        let all = [("m1", "line-silent"), ("m2", "line-silent"), ("m3", "x")];
        let all = all.map(|(name, code)| ListedMeter::sample(&state, name, 0, code));
        let messages = all.each_ref().map(|listed| listed.message(&state));
        let index = crate::place_index::PlaceIndexes::default().of(String::new(), &state.registry);
        for _ in 0..2 {
            let request = api::ListSilentRequest { page_token: token, ..Default::default() };
            let page = silent_page(&state, &index, &all, &request, 2).expect("a page");
            assert_eq!(page.total, 3);
            seen.extend(page.meters);
            token = page.next_page_token;
        }
        assert_eq!((seen.as_slice(), token.as_str()), (&messages[..], ""));
        let request = api::ListSilentRequest { code: "x".to_owned(), ..Default::default() };
        let of_cause = silent_page(&state, &index, &all, &request, 2).expect("a page");
        assert_eq!((of_cause.total, of_cause.meters.as_slice()), (1, &messages[2..]));
    }

    #[test]
    fn meters_are_listed_by_line_a_page_at_a_time() {
        let request = api::ListMetersRequest { line: "l1".to_owned(), limit: 1, ..Default::default() };
        let (names, token) = listed(&request).expect("the line exists");
        assert_eq!((names, token.as_str()), (vec!["m1".to_owned()], "m1"));
        let next = api::ListMetersRequest { page_token: token, ..request };
        assert_eq!(listed(&next).expect("the line exists"), (vec!["m2".to_owned()], String::new()));
    }

    #[test]
    fn a_list_may_have_only_the_silent_meters() {
        let request = api::ListMetersRequest { only_silent: true, ..Default::default() };
        assert_eq!(listed(&request).expect("a list").0, ["m2"]);
    }

    #[test]
    fn listing_the_meters_of_an_unknown_line_names_the_line() {
        let request = api::ListMetersRequest { line: "l9".to_owned(), ..Default::default() };
        let refused = listed(&request).expect_err("there is no such line");
        assert_eq!((refused.code(), refused.message()), (tonic::Code::NotFound, "line l9 does not exist"));
    }
}

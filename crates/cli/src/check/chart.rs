//! The chart of a report, as a complete SVG: latency on a logarithmic axis, and below it the outages of each endpoint.

use super::html::escape;
use super::report::Report;
use super::statistics::{Interval, Latency, Timeline};
use super::tables::seconds;

const WIDTH: f64 = 960.0;
const LEFT: f64 = 56.0;
const RIGHT: f64 = 940.0;
const TOP: f64 = 36.0;
const BOTTOM: f64 = 256.0;
const LANES_TOP: f64 = BOTTOM + 32.0;
const LANE_HEIGHT: f64 = 34.0;

/// The lines of the latency axis. No call lasts longer than the last one.
const LATENCY_TICKS: [(f64, &str); 6] =
    [(0.1, "0.1 ms"), (1.0, "1 ms"), (10.0, "10 ms"), (100.0, "100 ms"), (1e3, "1 s"), (1e4, "10 s")];
const TIME_STEPS_SECONDS: [usize; 11] = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600];
const TIME_TICKS_MAX: usize = 12;

const READS: &str = "#1f6feb";
const WRITES: &str = "#8250df";
const SLOWEST: &str = "#a9b2bf";
const FAILED: &str = "#1c2430";
const OUTAGE: &str = "#e8890c";
const VIOLATION: &str = "#c0262d";
const SERVING: &str = "#bfe3cb";
const GRID: &str = "#e8ebef";

pub fn render(report: &Report) -> String {
    let timeline = &report.measured.timeline;
    let mut chart = Chart { duration_ms: report.measured.duration_ms.max(1) as f64, elements: Vec::new() };
    chart.legend(report);
    chart.axes();
    chart.lanes(report);
    chart.series(timeline, SLOWEST, |interval| max(interval.reads.merged(interval.writes)));
    chart.series(timeline, WRITES, |interval| mean(interval.writes));
    chart.series(timeline, READS, |interval| mean(interval.reads));
    chart.marks(report);

    let height = LANES_TOP + LANE_HEIGHT * report.run.endpoints.len() as f64;
    let elements = chart.elements.join("\n");
    format!(
        r##"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {height}" role="img"
 aria-label="Latency over time, and the outages of each endpoint" font-family="system-ui, sans-serif" font-size="12" fill="#5b6675">
<rect width="100%" height="100%" fill="#fff"/>
{elements}
</svg>"##
    )
}

struct Chart {
    duration_ms: f64,
    elements: Vec<String>,
}

impl Chart {
    fn legend(&mut self, report: &Report) {
        let mut entries = vec![
            (READS, "mean of reads"),
            (WRITES, "mean of writes"),
            (SLOWEST, "slowest response"),
            (FAILED, "failed calls"),
            (OUTAGE, "outage"),
        ];
        if !report.violations.is_empty() {
            entries.push((VIOLATION, "violation"));
        }
        for (index, (colour, label)) in entries.into_iter().enumerate() {
            let x = LEFT + 150.0 * index as f64;
            self.stroke(&format!("M{x} 12h14"), colour, 4.0);
            self.text(x + 20.0, 16.0, "start", label);
        }
    }

    fn axes(&mut self) {
        for (latency_ms, label) in LATENCY_TICKS {
            let y = y_of(latency_ms);
            self.stroke(&format!("M{LEFT} {y:.1}H{RIGHT}"), GRID, 1.0);
            self.text(LEFT - 8.0, y + 4.0, "end", label);
        }

        let duration_seconds = (self.duration_ms / 1e3) as usize;
        let step = TIME_STEPS_SECONDS.into_iter().find(|step| duration_seconds / step <= TIME_TICKS_MAX);
        let step = step.unwrap_or(duration_seconds);
        for second in (0..=duration_seconds).step_by(step) {
            let label = if step < 60 { format!("{second} s") } else { format!("{} min", second / 60) };
            self.text(self.x_of(second as f64 * 1e3), BOTTOM + 18.0, "middle", &label);
        }
    }

    fn lanes(&mut self, report: &Report) {
        for (index, endpoint) in report.run.endpoints.iter().enumerate() {
            let y = LANES_TOP + LANE_HEIGHT * index as f64 + 20.0;
            self.text(LEFT, y - 10.0, "start", endpoint);
            self.stroke(&format!("M{LEFT} {y}H{RIGHT}"), SERVING, 10.0);

            for outage in report.measured.outages.iter().filter(|outage| outage.endpoint == *endpoint) {
                let start = self.x_of(outage.start_ms as f64);
                let end = if outage.recovered { self.x_of(outage.end_ms() as f64) } else { RIGHT };
                // A short outage stays visible in a long run.
                let end = end.max(start + 2.0);
                self.elements.push(format!("<g><title>{}</title>", seconds(outage.length_ms)));
                self.stroke(&format!("M{start:.1} {y}H{end:.1}"), OUTAGE, 10.0);
                let band = format!("M{start:.1} {TOP}H{end:.1}V{BOTTOM}H{start:.1}z");
                self.elements.push(format!(r#"<path d="{band}" fill="{OUTAGE}" opacity="0.1"/></g>"#));
            }
        }
    }

    /// Draws a line, with a gap for each interval without a value.
    fn series(&mut self, timeline: &Timeline, colour: &str, latency_of: impl Fn(&Interval) -> Option<f64>) {
        let mut path = String::new();
        let mut is_connected = false;
        for (index, interval) in timeline.intervals.iter().enumerate() {
            let latency_ms = latency_of(interval);
            if let Some(y) = latency_ms.map(y_of) {
                let x = self.x_of_interval(timeline, index);
                // With round caps, a line of no length shows a single value as a dot.
                path += &if is_connected { format!("L{x:.1} {y:.1}") } else { format!("M{x:.1} {y:.1}h0") };
            }
            is_connected = latency_ms.is_some();
        }
        self.elements.push(r#"<g stroke-linecap="round" stroke-linejoin="round">"#.to_owned());
        self.stroke(&path, colour, 1.8);
        self.elements.push("</g>".to_owned());
    }

    /// Marks the failed calls and the wrong responses.
    fn marks(&mut self, report: &Report) {
        let timeline = &report.measured.timeline;
        for (index, _) in timeline.intervals.iter().enumerate().filter(|(_, interval)| interval.failed > 0) {
            self.stroke(&format!("M{:.1} {TOP}v6", self.x_of_interval(timeline, index)), FAILED, 2.5);
        }
        for call in report.violations.iter().flat_map(|violation| &violation.calls).filter(|call| call.wrong) {
            self.stroke(&format!("M{:.1} {TOP}V{BOTTOM}", self.x_of(call.end_ms)), VIOLATION, 1.2);
        }
    }

    fn stroke(&mut self, path: &str, colour: &str, width: f64) {
        self.elements.push(format!(r#"<path d="{path}" fill="none" stroke="{colour}" stroke-width="{width}"/>"#));
    }

    fn text(&mut self, x: f64, y: f64, anchor: &str, text: &str) {
        self.elements.push(format!(r#"<text x="{x:.1}" y="{y:.1}" text-anchor="{anchor}">{}</text>"#, escape(text)));
    }

    fn x_of_interval(&self, timeline: &Timeline, index: usize) -> f64 {
        self.x_of((index as f64 + 0.5) * timeline.interval_ms as f64)
    }

    fn x_of(&self, time_ms: f64) -> f64 {
        LEFT + (RIGHT - LEFT) * (time_ms / self.duration_ms).min(1.0)
    }
}

fn y_of(latency_ms: f64) -> f64 {
    let [(lowest_ms, _), .., (highest_ms, _)] = LATENCY_TICKS;
    let share = (latency_ms / lowest_ms).log(highest_ms / lowest_ms);
    BOTTOM - (BOTTOM - TOP) * share.clamp(0.0, 1.0)
}

fn mean(latency: Latency) -> Option<f64> {
    (latency.count > 0).then_some(latency.mean_ms)
}

fn max(latency: Latency) -> Option<f64> {
    (latency.count > 0).then_some(latency.max_ms)
}

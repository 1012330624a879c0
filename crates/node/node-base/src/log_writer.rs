//! Writes log lines to standard error on a thread of its own, so that logging never blocks a call and never fails. Lines that do
//! not fit into the queue, or that cannot be written, are dropped and counted.
//!
//! `docs/decisions/0144-the-log-never-blocks.md` has the reasons.

use crate::limits;
use std::collections::VecDeque;
use std::io::{self, ErrorKind, Write};
use std::sync::{Arc, Condvar, LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The writer of standard error.
pub fn stderr() -> &'static LogWriter {
    static STDERR: LazyLock<Arc<LogWriter>> = LazyLock::new(|| LogWriter::start(io::stderr(), limits::LOG_QUEUE_BYTES));
    &STDERR
}

/// A queue of lines, and the thread that empties it.
pub struct LogWriter {
    queue_bytes_max: usize,
    state: Mutex<State>,
    /// Signals that the queue is no longer empty, or is due.
    queued: Condvar,
    /// Signals that the thread is done with a batch.
    written: Condvar,
}

#[derive(Default)]
struct State {
    queue: Vec<u8>,
    is_writing: bool,
    /// False while the queue has only a few audit records, which wait for more.
    is_due: bool,
    /// The end of the log, without audit records.
    recent: VecDeque<u8>,
    lost_lines: u64,
    /// When and why lines were last lost.
    loss: Option<(Instant, ErrorKind)>,
}

impl LogWriter {
    fn start(sink: impl Write + Send + 'static, queue_bytes_max: usize) -> Arc<Self> {
        let state = Mutex::default();
        let queued = Condvar::new();
        let written = Condvar::new();
        let writer = Arc::new(Self { queue_bytes_max, state, queued, written });
        let own = writer.clone();
        // Without the thread the queue fills up, and lines count as lost.
        let _ = std::thread::Builder::new().name("log".to_owned()).spawn(move || own.run(sink));
        writer
    }

    /// Queues an audit record, with its line end. Records leave a tenth of the queue to other lines.
    pub fn write_record(&self, line: &[u8]) {
        self.push(self.lock(), line, self.queue_bytes_max / 10 * 9, false);
    }

    /// Queues a line with its line end, and keeps it for [`Self::recent`].
    pub(crate) fn write_line(&self, line: &[u8]) {
        let mut state = self.lock();
        state.recent.extend(line);
        let excess = state.recent.len().saturating_sub(limits::LOG_RECENT_BYTES);
        if excess > 0 {
            // Drop whole lines only.
            let rest_of_line = state.recent.range(excess - 1..).position(|byte| *byte == b'\n').unwrap_or(0);
            state.recent.drain(..excess + rest_of_line);
        }
        self.push(state, line, self.queue_bytes_max, true);
    }

    /// The latest lines, also those that were lost.
    pub fn recent(&self) -> String {
        String::from_utf8_lossy(self.lock().recent.make_contiguous()).into_owned()
    }

    /// The number of lines that were dropped.
    pub fn lost_lines(&self) -> u64 {
        self.lock().lost_lines
    }

    /// A line for the operator if lines were lost recently.
    pub fn problem(&self) -> Option<String> {
        let (_, cause) = self.lock().loss.filter(|(at, _)| at.elapsed() < limits::LOG_LOSS_TIME)?;
        Some(match cause {
            ErrorKind::WouldBlock => {
                "log lines are lost: standard error is read too slowly. Fix its reader, or set [log] audit = false"
                    .to_owned()
            }
            cause => format!("log lines are lost: failed to write to standard error: {cause}. Fix its disk or reader"),
        })
    }

    /// Waits until the queue is written, at most for `timeout`.
    pub fn flush(&self, timeout: Duration) {
        drop(
            self.written.wait_timeout_while(self.lock(), timeout, |state| state.is_writing || !state.queue.is_empty()),
        );
    }

    fn push(&self, mut state: MutexGuard<'_, State>, line: &[u8], bytes_max: usize, is_urgent: bool) {
        if state.queue.len() + line.len() > bytes_max {
            return state.lose(line, ErrorKind::WouldBlock);
        }

        // Audit records wait to form a batch, until they fill an eighth of their room.
        let is_due = is_urgent || state.queue.len() >= bytes_max / 8;
        // The thread sleeps in two places: until the queue has a line, and then until it is due.
        let needs_wakeup = !state.is_writing && (state.queue.is_empty() || (is_due && !state.is_due));
        state.queue.extend_from_slice(line);
        state.is_due |= is_due;
        drop(state);
        if needs_wakeup {
            self.queued.notify_one();
        }
    }

    fn run(&self, mut sink: impl Write) {
        let mut batch = Vec::new();
        loop {
            let waited = self.queued.wait_while(self.lock(), |state| state.queue.is_empty());
            let state = waited.unwrap_or_else(PoisonError::into_inner);
            let waited = self.queued.wait_timeout_while(state, limits::LOG_LINGER, |state| !state.is_due);
            let (mut state, _) = waited.unwrap_or_else(PoisonError::into_inner);

            state.is_due = false;
            std::mem::swap(&mut batch, &mut state.queue);
            state.is_writing = true;
            drop(state);

            // Write without the lock, so that a slow sink blocks no caller.
            let mut rest = &batch[..];
            let written = write_all(&mut sink, &mut rest);

            let mut state = self.lock();
            if let Err(cause) = written {
                state.lose(rest, cause.kind());
            }
            state.is_writing = false;
            drop(state);
            self.written.notify_all();
            batch.clear();
        }
    }

    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn lose(&mut self, lines: &[u8], cause: ErrorKind) {
        self.lost_lines += lines.split_inclusive(|byte| *byte == b'\n').count() as u64;
        self.loss = Some((Instant::now(), cause));
    }
}

/// Leaves in `rest` what was not written.
fn write_all(sink: &mut impl Write, rest: &mut &[u8]) -> io::Result<()> {
    while !rest.is_empty() {
        match sink.write(rest) {
            Ok(0) => return Err(ErrorKind::WriteZero.into()),
            Ok(count) => *rest = &rest[count..],
            Err(cause) if cause.kind() == ErrorKind::Interrupted => {}
            Err(cause) if cause.kind() == ErrorKind::WouldBlock => std::thread::sleep(limits::LOG_RETRY),
            Err(cause) => return Err(cause),
        }
    }
    Ok(())
}

/// For `tracing`, which writes each line in one piece.
impl Write for &LogWriter {
    fn write(&mut self, line: &[u8]) -> io::Result<usize> {
        self.write_line(line);
        Ok(line.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{BufRead as _, BufReader};

    const PATIENCE: Duration = Duration::from_secs(60);

    #[test]
    fn every_line_is_written_in_order_or_counted_as_lost() {
        let (reader, pipe) = io::pipe().unwrap();
        let writer = LogWriter::start(pipe, 10_000);
        (0..100_000).for_each(|number| writer.write_record(format!("{number:09}\n").as_bytes()));
        assert!(writer.problem().unwrap().contains("read too slowly"));
        let kept = 100_000 - usize::try_from(writer.lost_lines()).unwrap();
        writer.write_line(b"an error\n");
        let lines: Vec<String> = BufReader::new(reader).lines().take(kept + 1).map(Result::unwrap).collect();
        assert!(lines.is_sorted() && lines[kept] == "an error");
        assert_eq!(writer.recent(), "an error\n");
    }

    #[test]
    fn a_closed_pipe_loses_lines_and_nothing_else() {
        let (_, pipe) = io::pipe().unwrap();
        let writer = LogWriter::start(pipe, limits::LOG_QUEUE_BYTES);
        (0..20_000).for_each(|number| writer.write_line(format!("{number:099}\n").as_bytes()));
        writer.flush(PATIENCE);
        assert_eq!(writer.lost_lines(), 20_000);
        assert!(writer.problem().unwrap().contains("broken pipe"));
        assert_eq!(writer.recent().len(), limits::LOG_RECENT_BYTES / 100 * 100, "whole lines");
    }
}

//! `lockstep-faulty`: the program with crash points and planted bugs, only for tests. Environment variables choose them.

#[global_allocator]
static ALLOCATOR: zeroizing_alloc::ZeroAlloc<mimalloc::MiMalloc> = zeroizing_alloc::ZeroAlloc(mimalloc::MiMalloc);

fn main() -> std::process::ExitCode {
    console::set_manual(manual::embed!());
    faults::arm_from_environment();
    lockstep::main(option_env!("LOCKSTEP_COMMIT"))
}

//! Environment variables that choose the code that a process loads or starts. Whoever sets one can run code in that process.
//!
//! No such list is complete, because any program can define one more.

/// Names of variables. One that ends in `*` stands for all that start with the rest.
const NAMES: &[&[&str]] = &[
    // The search for programs and for their startup files.
    &["PATH", "HOME", "SHELL", "XDG_CONFIG_*", "XDG_DATA_*"],
    // Dynamic linkers and C libraries.
    &["LD_*", "DYLD_*", "LDR_*", "LIBPATH", "SHLIB_PATH", "GLIBC_TUNABLES", "GCONV_PATH", "GETCONF_DIR", "LOCPATH"],
    &["NLSPATH", "MALLOC_TRACE", "HOSTALIASES", "RESOLV_HOST_CONF", "TZDIR", "TERMINFO", "TERMINFO_DIRS"],
    // Shells.
    &["BASH_*", "BASHOPTS", "SHELLOPTS", "IFS", "CDPATH", "FPATH", "GLOBIGNORE", "PROMPT_COMMAND", "ZDOTDIR"],
    &["PS0", "PS1", "PS2", "PS4"],
    // Programs that other programs start.
    &["EDITOR", "VISUAL", "PAGER", "MANPAGER", "BROWSER", "LESSOPEN", "LESSCLOSE", "SSH_ASKPASS", "SUDO_ASKPASS"],
    // Python.
    &["PYTHON*", "_PYTHON*", "__PYVENV_LAUNCHER__", "VIRTUAL_ENV", "PYTEST_ADDOPTS", "PYTEST_PLUGINS", "PYENV_*"],
    &["PIP_*", "UV_*", "GUNICORN_CMD_ARGS"],
    // JavaScript.
    &["NODE_OPTIONS", "NODE_PATH", "NODE_REPL_EXTERNAL_MODULE", "NODE_COMPILE_CACHE", "NPM_CONFIG_*", "YARN_*"],
    &["COREPACK_*", "BUN_OPTIONS", "DENO_DIR", "ELECTRON_RUN_AS_NODE"],
    // Java and its launchers.
    &["CLASSPATH", "JAVA_HOME", "JRE_HOME", "JAVA_OPTS", "JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "_JAVA_OPTIONS"],
    &["JDK_JAVA_OPTIONS", "JDK_JAVAC_OPTIONS", "IBM_JAVA_OPTIONS", "OPENJ9_JAVA_OPTIONS", "JVM_OPTS", "LOADER_PATH"],
    &["CATALINA_OPTS", "GRADLE_OPTS", "MAVEN_OPTS", "SBT_OPTS"],
    // Perl, Ruby, PHP, Lua, Tcl, R, Julia, Erlang and awk.
    &["PERL5*", "PERLLIB", "PERLIO", "PERLDB_OPTS", "PERL_USE_UNSAFE_INC"],
    &["RUBYOPT", "RUBYLIB", "RUBYPATH", "RUBYSHELL", "RUBYGEMS_GEMDEPS", "GEM_HOME", "GEM_PATH", "GEMRC", "RBENV_*"],
    &["BUNDLE_GEMFILE", "BUNDLE_PATH", "BUNDLE_APP_CONFIG", "BUNDLER_SETUP"],
    &["PHPRC", "PHP_INI_SCAN_DIR", "LUA_INIT*", "LUA_PATH*", "LUA_CPATH*", "TCLLIBPATH", "TCL_LIBRARY"],
    &["R_PROFILE*", "R_ENVIRON*", "R_LIBS*", "R_HOME", "JULIA_LOAD_PATH", "JULIA_DEPOT_PATH"],
    &["ERL_LIBS", "ERL_FLAGS", "ERL_AFLAGS", "ERL_ZFLAGS", "ELIXIR_ERL_OPTIONS", "AWKPATH", "AWKLIBPATH"],
    // .NET.
    &["DOTNET_ROOT*", "DOTNET_STARTUP_HOOKS", "DOTNET_ADDITIONAL_DEPS", "DOTNET_SHARED_STORE", "MONO_PATH"],
    &["CORECLR_*", "COR_PROFILER*", "DOTNET_PROFILER*", "ASPNETCORE_HOSTINGSTARTUPASSEMBLIES"],
    // Libraries with plugins.
    &[
        "OPENSSL_CONF*",
        "OPENSSL_ENGINES",
        "OPENSSL_MODULES",
        "SASL_PATH",
        "KRB5_CONFIG",
        "GSS_MECH_CONFIG",
        "ODBCSYSINI",
    ],
    &["ODBCINI", "GIO_EXTRA_MODULES", "GIO_MODULE_DIR", "GTK_MODULES", "GTK_PATH", "QT_PLUGIN_PATH"],
    // It makes this program trust a project file.
    &["LOCKSTEP_PROJECT"],
    // Tools whose settings name commands.
    &["GIT_CONFIG*", "GIT_SSH*", "GIT_ASKPASS", "GIT_EXEC_PATH", "GIT_EXTERNAL_DIFF", "GIT_PROXY_COMMAND", "GIT_DIR"],
    &["GIT_EDITOR", "GIT_PAGER", "GIT_TEMPLATE_DIR", "AWS_CONFIG_FILE", "AWS_SHARED_CREDENTIALS_FILE", "AWS_PAGER"],
    &[
        "KUBECONFIG",
        "MAKEFLAGS",
        "MAKEFILES",
        "TAR_OPTIONS",
        "GOFLAGS",
        "GOROOT",
        "RUSTC",
        "RUSTC_WRAPPER",
        "RUSTFLAGS",
    ],
];

/// Variables that match [`NAMES`] and load nothing.
const HARMLESS: [&str; 8] = [
    "PYTHONDONTWRITEBYTECODE",
    "PYTHONFAULTHANDLER",
    "PYTHONHASHSEED",
    "PYTHONIOENCODING",
    "PYTHONUNBUFFERED",
    "PYTHONUTF8",
    "PYTHON_ENV",
    "UV_THREADPOOL_SIZE",
];

/// Returns true if the variable, whose name is in upper case, can choose code with this value.
pub(crate) fn controls_loading(name: &str, value: &str) -> bool {
    if name == "ENV" {
        // Interactive shells expand it and run that file. Many applications use it for a word such as `production`.
        return !value.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_');
    }
    let matches = |known: &&str| known.strip_suffix('*').map_or(name == *known, |start| name.starts_with(start));
    NAMES.iter().copied().flatten().any(matches) && !HARMLESS.contains(&name)
}

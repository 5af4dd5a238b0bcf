// SshConfig against `ssh -G`, which prints the settings that OpenSSH would use.

#include "harness/ssh/ssh_config.h"

#include <gtest/gtest.h>

#include <fstream>
#include <sstream>

#include "harness/error.h"
#include "harness/node/process.h"
#include "harness/ssh/ssh_patterns.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

class SshConfigTest : public ::testing::Test {
 protected:
  static Deadline deadline() { return Clock::now() + std::chrono::seconds(60); }
  std::string write(const std::string& name, const std::string& text) const {
    const std::filesystem::path file = folder_.path() / name;
    std::ofstream(file) << text;
    std::filesystem::permissions(file, std::filesystem::perms::owner_all);  // ssh checks includes.
    return file;
  }
  std::string error_of(const std::string& text, const SshNode& node = {.host = "a"}) const {
    try {
      (void)SshConfig(node, write("config", text), deadline()).port();
    } catch (const EnvironmentError& e) { return e.what(); }
    return "none";
  }
  TemporaryFolder folder_;
};

TEST_F(SshConfigTest, SelectsTheSameSettingsAsOpenSsh) {
  if (::access("/usr/bin/ssh", X_OK) != 0) GTEST_SKIP() << "apt-get install openssh-client";
  write("1.conf", "Host included\n  Port 2001\nHost nobody\n");
  write("2.conf", "Host included db?\n  Port 2002\n  HostKeyAlias from-include\n");
  const std::string file = write("config", "Include " + (folder_.path() / "*.conf").string() + R"(
Host alias
  HostName Real.Example   # A comment.
  IdentityFile "/keys/with space"
Host real.example
  HostKeyAlias only-in-the-final-pass
Host *.example !skip.example
  user=alice
  ProxyJump jump
Host short
  HOSTNAME = %h.example
  ProxyCommand nc '%h' %p
Match originalhost short host short.example
  Port 2003
  ProxyJump too-late
Match user alice !host b.*
  Port 2004
Match exec "test %n = by-exec"
  User 'bob'
Match final host real.example
  Port 2005
Match all
  IdentityFile /keys/common
  UserKnownHostsFile ~/%h_%p_%r_%n_%u_%k_%% /second
  User carol
)");
  for (const char* host : {"alias", "included", "db1", "db10", "a.example", "b.example",
                           "skip.example", "short", "by-exec", "10.0.0.1"}) {
    SCOPED_TRACE(host);
    const CommandResult ssh = run_command({"/usr/bin/ssh", "-GT", "-F", file, host}, deadline());
    ASSERT_EQ(ssh.exit_code, 0) << ssh.err;
    std::map<std::string, std::vector<std::string>> printed;
    std::istringstream lines(ssh.out);
    for (std::string keyword, value; lines >> keyword >> std::ws && std::getline(lines, value);)
      printed[keyword].push_back(value);
    const SshConfig config({.host = host}, file, deadline());
    EXPECT_EQ(config.host_name(), printed["hostname"].at(0));
    EXPECT_EQ(config.user(), printed["user"].at(0));
    EXPECT_EQ(std::to_string(config.port()), printed["port"].at(0));
    for (const char* keyword : {"identityfile", "hostkeyalias", "proxyjump"})
      EXPECT_EQ(config.arguments(keyword), printed[keyword]) << keyword;
    EXPECT_EQ(config.text("proxycommand"),
              printed.contains("proxycommand") ? printed["proxycommand"].at(0) : "");
    EXPECT_EQ(config.expand_path(config.value("userknownhostsfile")) + " /second",
              printed["userknownhostsfile"].at(0));
  }
}

TEST_F(SshConfigTest, TheUserAndPortOfTheNodeOverrideTheFileAndAreMatched) {
  const SshConfig config({.host = "a", .user = "dave", .port = 7},
                         write("config", "User eve\nPort 8\nMatch user dave\nHostName b\n"),
                         deadline());
  EXPECT_EQ(config.expand("%r@%h:%p"), "dave@b:7");
}

TEST_F(SshConfigTest, AnErrorNamesTheFileAndTheLine) {
  const std::string file = folder_.path() / "config";
  EXPECT_EQ(error_of("\nUser \"a\n"), "ssh config " + file + ":2: a quote is not closed");
  EXPECT_EQ(error_of("Port\n"), "ssh config " + file + ":1: port needs a value");
  EXPECT_EQ(error_of("Match host\n"), "ssh config " + file + ":1: Match host needs a value");
  EXPECT_EQ(error_of("Include " + file), "ssh config " + file + ":1: Include is nested too deeply");
  EXPECT_NE(error_of("Match weather fine\n").find("Match weather is not supported"), file.npos);
  EXPECT_NE(error_of("Port 70000\n").find("Port '70000'"), file.npos);
}

TEST_F(SshConfigTest, NamesThatAShellWouldInterpretAreRefused) {
  for (const SshNode& node :
       {SshNode{.host = "a;b"}, SshNode{.host = "-v"}, SshNode{.host = "a", .user = "b|c"}})
    EXPECT_NE(error_of("", node).find("characters that ssh does not allow"), std::string::npos);
}

TEST(SshPatterns, HaveWildcardsAndNegationButNoCharacterClasses) {
  EXPECT_TRUE(matches_ssh_patterns("[a.b]:22", {"[*.b]:2?"}));
  EXPECT_TRUE(matches_ssh_patterns("aab", {"*ab**"}));
  EXPECT_FALSE(matches_ssh_patterns("a", {"[a]"}));
  EXPECT_FALSE(matches_ssh_patterns("ab", {"a"}));
  EXPECT_FALSE(matches_ssh_patterns("a", {"*", "!a"}));
  EXPECT_FALSE(matches_ssh_patterns("a", {"!b"}));
}

}  // namespace
}  // namespace clew

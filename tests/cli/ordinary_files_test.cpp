// The files that users bring, through check, convert and export.

#include <gtest/gtest.h>

#include <fstream>

#include "harness/cli/shell.h"
#include "harness/store/store.h"
#include "harness/util/cgroup_memory.h"
#include "tests/cli/command.h"
#include "tests/support/temporary_folder.h"

namespace clew {
namespace {

namespace fs = std::filesystem;

const fs::path inputs = fs::path(CLEW_SOURCE_DIR) / "tests/data/inputs";

class OrdinaryFiles : public ::testing::Test {
 protected:
  // With $clew for the program and $in for the folder of inputs.
  CommandResult shell(const std::string& line) const {
    return run_command(
        {"sh", "-c", "clew=" + shell_word(CLEW_BINARY) + " in=" + shell_word(inputs) + "; " + line},
        Clock::now() + std::chrono::seconds(300), folder_.path());
  }
  void expect(const std::string& line, int exit_code, const std::string& says = {}) const {
    const CommandResult result = shell(line);
    EXPECT_EQ(result.exit_code, exit_code) << line << "\n" << result.out << result.err;
    EXPECT_NE((result.out + result.err).find(says), std::string::npos) << line << "\n"
                                                                       << result.out << result.err;
  }
  void write(const fs::path& name, const std::string& text) const {
    fs::create_directories((folder_.path() / name).parent_path());
    std::ofstream(folder_.path() / name, std::ios::binary) << text;
  }
  // 200,000 events, which take some 60 MB.
  void write_large(const std::string& name) const {
    std::string text;
    for (int i = 0; i < 100'000; ++i)
      for (const char* type : {"invoke", "ok"})
        text += R"({"process":0,"type":")" + std::string(type) + R"(","f":"write","key":"k)" +
                std::to_string(i / 100) + R"(","value":)" + std::to_string(i) + "}\n";
    for (const char* type : {"invoke", "ok"})
      text += R"({"process":0,"type":")" + std::string(type) +
              R"(","f":"read","key":"k0","value":99})" + "\n";
    write(name, text);
  }
  TemporaryFolder folder_;
};

struct Row {
  std::string file;
  int exit_code;
  std::string says{};
  std::string options{};         // Of check.
  std::string import_options{};  // Of check, convert and export.
};

TEST_F(OrdinaryFiles, GetTheRightResultAsFileGzipAndAfterConversion) {
  const std::vector<Row> rows{
      {"starts-at-zero.txt", 0, "--initial 0\n", "--initial 0"},
      {"starts-at-zero.txt", 1, "add --initial 0."},
      {"tuples-in-json.jsonl", 0, "2 keys"},
      {"txn-read-placeholder.edn", 0, "", "--model multi-register"},
      {"last-line-no-newline.txt", 1, "Stale read"},
      {"observed-ignored.jsonl", 1, "Wrong refusal", "", "--fail-means observed"},
      {"observed-ignored.jsonl", 0},
      {"json-array.json", 0},
      {"error-is-a-list.jsonl", 0},
      {"object-in-edn.edn", 0},
      {"cas-with-key-flat.edn", 0},
      {"txn-without-f.edn", 0, "", "--model multi-register"},
      {"queue-drain.edn", 0, "", "--model unordered-queue"},
      {"queue-drain.edn", 0, "", "--workload queue"},
      {"queue-drain.edn", 254, "--model fifo-queue or unordered-queue"},
      {"one-line-an-operation.jsonl", 0, "", "--model kv"},
      {"tuple-answer-missing.edn", 254, "line 4: this read of the key 2 returned nil"},
      {"text-for-number.txt", 1, "differ only in type"},
      {"own-write-accused.edn", 1, "Stale read: client 1", "--model multi-register"},
      {"comment-first.jsonl", 0},
      {"csv-log.csv", 254, "this is a CSV table"},
      {"binary-store.jepsen", 254, "history.edn"},
      {"long-quote.txt", 254, "...' is not an EDN value"}};
  for (const Row& row : rows) {
    const std::string file = " \"$in\"/" + row.file + " ";
    const std::string check = "\"$clew\" check " + row.options;
    expect(check + file + row.import_options, row.exit_code, row.says);
    expect("gzip -c" + file + "| " + check + " - " + row.import_options, row.exit_code, row.says);
    for (const std::string command : {"convert", "export --to edn"})
      expect("\"$clew\" " + command + " -o other" + file + row.import_options + " && " + check +
                 " other",
             row.exit_code, row.says);
  }
}

TEST_F(OrdinaryFiles, PorcupinesOperationsGetPorcupinesVerdict) {
  const auto check = [&](const std::string& put, int code, const std::string& says) {
    write(
        "h",
        R"([{"ClientId":0,"Input":{"Op":0,"Key":"a","Value":""},"Call":30,"Output":{"Value":""},"Return":40},)"
        R"({"ClientId":1,"Input":{"Op":1,"Key":"b","Value":"y"},"Call":1,"Return":2},)"
        "\n{\"Call\":10," +
            put + "}]");
    expect(R"("$clew" check h)", code, says);
  };
  const std::string input = R"("Input":{"Op":1,"Key":"a","Value":"x"},)";
  check(input + R"("Return":29)", 1, "1 as put");
  check(input + R"("Return":30)", 0, "numbered anew");
  check(input + R"("Return":9223372036854775807)", 0, "");
  check(input + R"("Return":29,"Output":{"Unknown":true})", 0, "");
  check(input + R"("Return":29,"Output":{"Ok":false})", 254,
        "line 2: clew does not know what \"Ok\"");
  check(input + R"("Return":0)", 254, "never returned");
  check(R"("Input":{"Op":0,"Key":"a","Value":"x"},"Return":29)", 254, "0 for a get");
  check(R"("Input":{},"Return":29)", 254, "start with a capital");
}

TEST_F(OrdinaryFiles, ARefusalOfPorcupinesFieldsProposesTheirMapping) {
  const auto history = [&](const std::string& put, const std::string& get) {
    write(
        "h",
        R"({"input":{"kind":0,"key":"a","val":"1"},"call":1,"return":2,"output":)" + put + "}\n" +
            R"({"input":{"kind":1,"key":"a","val":""},"call":3,"return":4,"output":)" + get +
            "}\n" +
            R"({"input":{"kind":0,"key":"b","val":"1"},"call":5,"return":6,"output":{"ok":true}})");
  };
  const std::string fields = "Input.kind=op,Input.val=value,Op.0=put,Op.1=get";
  const std::string check = R"("$clew" check h --fields )" + fields;
  const std::string missing = R"({"ok":true,"found":false})";
  history(R"({"ok":true})", missing);
  expect(R"("$clew" check h)", 254, "add --fields '" + fields + "'");
  expect(check, 1, "--fields");
  expect(R"("$clew" convert h --fields )" + fields, 0, R"("f":"put")");
  history(R"({"ok":false})", missing);
  expect(check, 254, "Output.ok=ok");
  expect(check + ",Output.ok=ok", 0);
  history(R"({"ok":false})", R"({"ok":true,"found":true,"value":"1"})");
  expect(check + ",Output.ok=ok", 0);
  expect(check + ",Output.ok=applied", 1);
  expect(check + ",Output.ok=fine", 254, "the role must be one of");
  expect(R"("$clew" check "$in"/json-array.json --fields )" + fields, 254, "--fields applies to");
}

TEST_F(OrdinaryFiles, AHistoryIsCheckedAgainstTheWeakerModelThatIsNamed) {
  const std::string writes =
      "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2\n";
  const auto reads = [](int value) {
    return "1 :invoke :read nil\n1 :ok :read " + std::to_string(value) + "\n";
  };
  const std::string check = R"("$clew" check h --expect )";
  write("h", writes + reads(1));
  expect(check + "linearizable", 1);
  expect(check + "session-order", 0, "AS PROMISED");
  write("h", writes + reads(2) + reads(1));
  expect(check + "session-order", 1);
  expect(check + "stale-reads", 0);
  write("h", writes + reads(3));
  expect(check + "lost-writes", 1);
  expect(check + "stale-reads --certificate c", 254, "knows no --expect");

  const std::string stale = "0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read []\n";
  write("h", stale);
  expect(check + "eventual", 1, "Lost element");
  write("h", stale + "1 :invoke :read nil\n1 :ok :read [1]\n");
  expect(check + "eventual", 0, "1 stale for");
  expect(R"("$clew" check h --model set)", 1, "eventual");
}

// Standard input is never streamed.
TEST_F(OrdinaryFiles, AStreamedExportIsTheSameAsOneFromMemory) {
  std::string text;
  for (int i = 0; i < 12'000; ++i) {
    const auto line = [](int call, int time, const char* type) {
      return R"({"time":)" + std::to_string(time) + R"(,"process":)" + std::to_string(call) +
             R"(,"type":")" + type + R"(","f":"put","key":"k","value":"v"})" + "\n";
    };
    text += line(i, 2 * i, "invoke");
    if (i >= 3 && i % 1000 != 7)
      text += line(i - 3, 2 * i + 1, i % 5 > 1 ? "ok" : i % 5 == 1 ? "info" : "fail");
  }
  write("h", text);
  for (const std::string form : {"jsonl", "edn", "porcupine", "csv", "chrome"})
    expect(R"(export="$clew export --to )" + form +
               R"("; $export h -o a && $export - < h > b && test -s a && cmp a b)",
           0);
}

TEST_F(OrdinaryFiles, ClientStandsForProcessWhereThereIsNone) {
  write("h.edn",
        "{:client 7 :type :invoke :f :read}\n{:client 1 :process 7 :type :ok :f :read :value 1}\n");
  write(
      "h.json",
      R"({"client":7,"type":"invoke","f":"read"}{"Client":1,"process":7,"type":"ok","f":"read","value":1})");
  for (const std::string file : {"h.edn", "h.json"})
    expect("\"$clew\" check " + file, 1, "client 7");
}

TEST_F(OrdinaryFiles, MaelstromsWeakWorkloadsAreNamedAndGetNoModel) {
  for (const auto& [f, name] :
       {std::pair{"broadcast", "broadcast"}, {"add", "g-counter"}, {"generate", "unique-ids"}}) {
    write("h", "{:process 1 :type :invoke :f :read}\n{:process 0 :type :invoke :value 1 :f :" +
                   std::string(f) + "}\n");
    expect(R"("$clew" check h)", 254, "Maelstrom's " + std::string(name));
  }
}

TEST_F(OrdinaryFiles, AFolderOfJepsensStoreStandsForItsHistory) {
  expect(R"("$clew" check "$in"/jepsen-folder)", 0, "jepsen-folder/history.edn");
  expect(R"("$clew" check jepsen-folder --store "$in")", 0);
  expect(R"("$clew" convert "$in"/jepsen-folder)", 0, R"("f":"read")");
  expect(R"("$clew" export --to csv "$in"/jepsen-folder)", 0, ",read,");
  write("binary/test.jepsen", "JEPSEN");
  expect(R"("$clew" check binary)", 254, "history.edn");
}

TEST_F(OrdinaryFiles, CsvHasNoFormulaAndKeepsNumbers) {
  expect(R"("$clew" export --to csv "$in"/csv-formula.jsonl)", 0,
         "0,0,'@n1,write,'=1+1,1,info,1,'-ERR not leader,");
  write("h", R"({"process":0,"type":"invoke","f":"+f","key":-1,"value":-2,"node":"\t=1"})");
  expect(R"("$clew" export --to csv h)", 0, "0,0,\"'\t=1\",'+f,-1,-2,info");
}

TEST_F(OrdinaryFiles, AViolationThatRestsOnAValueWhichMayBeCutIsRefused) {
  const std::string log =
      "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 12\n0 :ok :write 12\n"
      "1 :invoke :read nil\n1 :ok :read 1";
  write("h", log);
  expect(R"("$clew" check h)", 254, "line 6: the violation rests on this last line");
  write("h", log + "\n");
  expect(R"("$clew" check h)", 1);
}

TEST_F(OrdinaryFiles, MessagesOfModelsNameTheLineAndTheType) {
  write("h", "prose\n\n0 :invoke :cas 7\n");
  expect(R"("$clew" check h)", 254, "h: line 3: event 0: a cas needs");
  write("h", "0 :invoke :put 3\n0 :ok :put 3\n0 :invoke :get nil\n0 :ok :get \"3\"\n");
  expect(R"("$clew" check h --model kv)", 1, "differ only in type");
}

TEST_F(OrdinaryFiles, AnOptionThatCannotApplyToAFileIsRefused) {
  const std::string check = R"("$clew" check "$in"/json-array.json )";
  expect(check + "--expect promised", 254, "--expect promised: ");
  expect(check + "--gate 'p99<1s'", 254, "has no times");
  expect(check + "--report-max-mb 3", 254, "--report-max-mb: ");
  expect(check + "--initial 0 --model set", 254, "--initial: applies to");
  expect(check + "--initial 0 --workload set", 254, "--initial: does not apply");
  expect(check + "--initial 0 --certificate c", 254, "knows no --initial");
  expect(check + "--certificate c", 254, "convert it first");
  expect(
      R"("$clew" convert "$in"/queue-drain.edn | "$clew" check - --model fifo-queue --certificate c)",
      254, "knows no drain");
  expect(R"("$clew" convert "$in"/json-array.json --to edn --json)", 254, "--json: ");
  expect(R"("$clew" export "$in"/json-array.json --to csv --json)", 254, "--json: ");
  write("clew.toml", "[check]\nexpect = \"promised\"\n");  // A default for runs.
  expect(check, 0);
}

TEST_F(OrdinaryFiles, OptionsApplyToARunOrAreRefused) {
  RunInfo info{};
  info.workload = "register";
  write("run/run.json", run_info_to_json(info));
  ASSERT_EQ(
      shell(
          R"("$clew" convert "$in"/observed-ignored.jsonl --fail-means observed -o run/history.jsonl)")
          .exit_code,
      0);
  expect(R"("$clew" check run)", 1);
  expect(R"("$clew" check run --fail-means absent)", 0);
  EXPECT_EQ(shell(R"("$clew" export run --fail-means absent)").out.find("compare-failed"),
            std::string::npos);
  expect(R"("$clew" convert run)", 0, "compare-failed");
  expect(R"("$clew" check run --independent)", 254, "--independent: ");
  expect(R"("$clew" export run --independent)", 254, "--independent: ");
  expect(R"("$clew" check run --initial 0)", 254, "--initial: ");
}

// Sanitizers reserve terabytes of addresses.
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)
TEST_F(OrdinaryFiles, RunningOutOfMemoryIsUnknownWhereverItHappens) {
  write_large("large.jsonl");
  // From the least that the program loads with, whatever its libraries take here.
  int least = 20;
  const auto under = [](int megabytes) {
    return "ulimit -v " + std::to_string(megabytes << 10) + "; ";
  };
  while (least < 1000 && shell(under(least) + R"("$clew" --version)").exit_code != 0) least += 4;
  int unknown = 0;
  int code = 2;
  for (int megabytes = least + 4; code == 2 && megabytes < least + 400; megabytes += 6) {
    const CommandResult result =
        shell(under(megabytes) + R"("$clew" check large.jsonl --check-threads 8)");
    code = result.exit_code;
    if (code != 2) break;
    ++unknown;
    EXPECT_NE(result.err.find("large.jsonl: out of memory under ulimit -v"), std::string::npos)
        << result.err;
  }
  EXPECT_GT(unknown, 3);
  EXPECT_EQ(code, 0);
  // With an option of the import, they do not stream.
  for (const std::string command :
       {"convert --fail-means observed", "export --to csv --fail-means observed"})
    expect(under(least + 30) + "\"$clew\" " + command + " large.jsonl", 2,
           "large.jsonl: out of memory");
}
#endif

TEST_F(OrdinaryFiles, TheMemoryLimitOfACgroupIsFoundInBothVersions) {
  write("v2/proc/self/cgroup", "0::/jobs/one\n");
  write("v2/proc/self/mountinfo", "3 2 0:2 / /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw\n");
  write("v2/sys/fs/cgroup/jobs/one/memory.max", "max\n");
  EXPECT_FALSE(cgroup_memory(folder_.path() / "v2"));
  write("v2/sys/fs/cgroup/jobs/memory.max", "1000\n");
  write("v2/sys/fs/cgroup/jobs/memory.stat", "anon 100\nfile 700\nshmem 50\n");
  // A container, in which the mount is the group itself.
  write("v1/proc/self/cgroup", "5:cpu:/\n4:memory:/docker/a\n0::/\n");
  write("v1/proc/self/mountinfo",
        "3 2 0:2 /docker/a /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n");
  write("v1/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
  EXPECT_FALSE(cgroup_memory(folder_.path() / "v1"));
  write("v1/sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
  write("v1/sys/fs/cgroup/memory/memory.stat", "rss 1\ntotal_rss 150\ntotal_cache 700\n");
  for (const char* version : {"v1", "v2"}) {
    const CgroupMemory found = cgroup_memory(folder_.path() / version).value_or(CgroupMemory{});
    EXPECT_EQ(found.limit, 1000U) << version;
    EXPECT_EQ(found.available, 850U) << version;
  }
}

}  // namespace
}  // namespace clew

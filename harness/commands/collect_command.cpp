#include "harness/campaigns/batch/batch_folder.h"
#include "harness/campaigns/certify/campaign_folder.h"
#include "harness/campaigns/explore/search_folder.h"
#include "harness/cli/shell.h"
#include "harness/cli/status/ci.h"
#include "harness/cli/subcommand.h"
#include "harness/error.h"

namespace clew {
namespace {

class CollectCommand final : public Subcommand {
 public:
  static constexpr std::string_view name = "collect";
  static constexpr std::string_view summary =
      "merge the shards of a matrix, a campaign or a search into one result";
  static constexpr int rank = 4;

  void declare(OptionSet& options) override {
    options.add("stores", &stores_, "STORE", "the store folders that the shards wrote to")
        .shown_default("store");
    options.add("--batch", &batch_, "NAME",
                "the name of the batch to merge; it is needed only if they hold several");
    options.footer(
        "For a matrix, the command writes summary.md, junit.xml and batch.jsonl to test-all/NAME "
        "in the first store folder. It names each missing or unfinished shard, with the command "
        "that resumes it. The exit code is that of the worst run, and at least 4 if a shard is "
        "missing. For clew certify, it copies the shards into the first store folder, writes the "
        "dossier, and exits as clew certify does. For clew explore, it writes one report to "
        "explore/batch-NAME.");
  }

  int run(const Invocation& call) override {
    const std::vector<std::filesystem::path> stores(stores_.begin(), stores_.end());
    const std::vector<StoredShard> shards = find_shards(stores, batch_);
    if (shards.front().kind == BatchKind::search)
      return explore::collect_search(stores.front(), shards, program_word(call.words),
                                     call.voice.json);
    if (shards.front().kind == BatchKind::campaign)
      return publish_dossier(gather_campaign(stores.front(), shards), call.voice.json);
    const Batch batch = collected_batch(shards);
    const std::filesystem::path folder = stores.front() / "test-all" / batch.name;
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    if (error)
      throw EnvironmentError("cannot make the folder " + folder.string() + ": " + error.message());
    write_batch_files(folder, batch);
    tell_batch(batch, folder, call.voice.json);
    Ci("auto").summary(folder / "summary.md", batch.exit_code != 0);
    return batch.exit_code;
  }

 private:
  std::vector<std::string> stores_{"store"};
  std::string batch_{};
};

const Register<Subcommand, CollectCommand> collect_registered;

}  // namespace
}  // namespace clew

#pragma once

#include <filesystem>
#include <string>

#include "harness/cli/serve/http_server.h"
#include "harness/cli/serve/store_view.h"
#include "harness/cli/serve/stored_batches.h"

namespace clew {

// What clew serve answers: pages over a store, and the files in it as they are. It changes nothing.
//   /                       what is new, and all runs
//   /batches                searches, matrices and dossiers
//   /trend?name=...         one job over time; with ?kind=&of=, one series of batches
//   /compare?run=A&run=B    two runs
//   /live/NAME/TIME/        one in progress
//   /run/NAME/TIME/...      a folder and its files
//   /page/NAME/TIME/...     its pages, with links back
class Site {
 public:
  explicit Site(std::filesystem::path store) : store_(std::move(store)) {}

  HttpAnswer answer(const std::string& target);

 private:
  HttpAnswer folder_or_file(const StorePath& parts, bool slash);
  HttpAnswer folder(const StorePath& parts, std::vector<Listed> files);
  HttpAnswer stored_page(const StorePath& parts, bool slash);
  std::vector<LinkBack> links_back(const StorePath& parts);
  bool is_own_page(const StorePath& parts) const;
  HttpAnswer trend(const Query& query);
  HttpAnswer live(const std::string& name, const std::string& stamp);
  HttpAnswer compare(const Query& query);
  Compared compared(const std::string& run);

  StoreView store_;
  StoredBatches batches_{store_};
  std::string last_overview_ = "/";  // With its filter, which the way back keeps.
};

}  // namespace clew

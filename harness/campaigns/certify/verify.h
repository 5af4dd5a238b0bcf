#pragma once

#include <cstddef>
#include <filesystem>
#include <string>
#include <vector>

namespace clew {

struct DossierCheck {
  std::vector<std::string> problems{};  // None: the folder is intact.
  std::string digest{};                 // Of certification.json as it is.
  std::string result{};                 // What the runs show, in one sentence.
  std::size_t files = 0, runs = 0, certificates = 0;
  std::size_t rechecked = 0;  // Runs without a certificate, whose history was checked again.
  int edition = 0;
};

// Compares every file with its hash, has clew-verify check every certificate, checks the evidence
// that has none again, and derives the dossier from the runs. Changes nothing. `digest`: the one
// that was signed; may be empty. Throws UsageError if `campaign` has no dossier.
DossierCheck verify_dossier(const std::filesystem::path& campaign, const std::string& digest);

}  // namespace clew

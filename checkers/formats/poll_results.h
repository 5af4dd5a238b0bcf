#pragma once

#include <filesystem>

#include "checkers/formats/import.h"

namespace clew {

// Maelstrom's history.edn can lack the results of successful polls, which the history.txt beside it
// has. If `file` is such a history, this adds them to `imported`, with a note.
void complete_poll_results(Imported& imported, const std::filesystem::path& file,
                           const ReadLimits& limits = {});

// It does nothing unless the first holds, and the second for some event.
bool may_have_poll_results_beside(const std::filesystem::path& file);
bool lacks_poll_result(const Op& op);

}  // namespace clew

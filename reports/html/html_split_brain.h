#pragma once

#include "reports/html/markup.h"
#include "reports/results/defects.h"

namespace clew {

// For the banner: the likeliest fault and both sides on one axis. Nothing for other findings.
void html_split_brain(Markup& page, const Results& results, const RuledFinding& finding);

}  // namespace clew

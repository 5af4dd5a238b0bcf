#pragma once

#include "reports/results/results.h"

namespace clew {

// For a stored run that has no exam. Release 0.7.0 demanded two kinds of round of a default run;
// each that the run missed is an open experiment, so that the run keeps its verdict.
Exam earlier_exam(const Results& results);

}  // namespace clew

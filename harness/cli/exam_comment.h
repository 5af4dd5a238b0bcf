#pragma once

#include <string>

#include "nemesis/exam/exam_plan.h"

namespace clew {

// For --dry-run: each claim with its experiments, as lines of a TOML comment.
std::string exam_comment(const ExamPlan& plan);

}  // namespace clew

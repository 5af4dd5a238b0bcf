#pragma once

#include <string>

namespace clew {

// What a scheduler tells one of several jobs that share a matrix: array jobs of Slurm, AWS Batch
// and PBS, indexed jobs of Kubernetes, parallel jobs of GitLab, Buildkite, CircleCI and Azure.

// `typed` where it is no "auto". Else "2/5", by what the environment says; "auto/5" where it tells
// no number of jobs, as in Kubernetes. Throws UsageError naming what is missing.
std::string shard_here(const std::string& typed);

// What all jobs of one night have in common, "slurm-4711"; empty: nobody says.
std::string batch_here();

}  // namespace clew

#include "checkers/conditions/last_pieces.h"

#include <map>
#include <optional>
#include <set>
#include <unordered_map>

namespace clew {
namespace {

// Of one key.
class WrittenPieces {
 public:
  Atom add(std::string_view piece) {
    if (piece.empty()) return nil_atom;
    lengths_.insert(piece.size());
    return atoms_.try_emplace(piece, static_cast<Atom>(atoms_.size() + 1)).first->second;
  }

  std::optional<Atom> end_of(std::string_view text) const {
    constexpr std::size_t max_lengths = 64;  // More would take too long to try.
    if (text.empty()) return nil_atom;
    if (lengths_.size() > max_lengths) return std::nullopt;
    std::optional<Atom> found;
    for (const std::size_t length : lengths_) {
      if (length > text.size()) break;
      const auto piece = atoms_.find(text.substr(text.size() - length));
      if (piece == atoms_.end()) continue;
      if (found) return std::nullopt;
      found = piece->second;
    }
    return found;
  }

 private:
  std::unordered_map<std::string_view, Atom> atoms_;
  std::set<std::size_t> lengths_;
};

}  // namespace

CellCalls last_pieces(const std::vector<PieceCall>& calls) {
  using Effect = PieceCall::Effect;
  std::map<Atom, WrittenPieces> keys;
  std::vector<Atom> written(calls.size());
  for (CallId id = 0; id < calls.size(); ++id)
    if (calls[id].effect == Effect::writes) written[id] = keys[calls[id].key].add(calls[id].text);
  CellCalls out;
  for (CallId id = 0; id < calls.size(); ++id) {
    const PieceCall& call = calls[id];
    out.add(call);
    if (call.effect == Effect::writes) out.writes(call.key, written[id]);
    if (call.effect != Effect::sees) continue;
    if (const auto piece = keys[call.key].end_of(call.text)) out.sees(call.key, *piece);
  }
  return out;
}

}  // namespace clew

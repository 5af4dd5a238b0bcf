#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace clew {

// Numbers the prefixes of some texts. Node 0 is the empty one.
class TextTrie {
 public:
  using Node = std::uint32_t;
  static constexpr Node absent = static_cast<Node>(-1);

  Node insert(std::string_view text) {
    Node node = 0;
    for (const char letter : text) {
      const Node parent = node;
      if ((node = child(parent, letter)) != absent) continue;
      node = static_cast<Node>(nodes_.size());
      nodes_.push_back(
          {.sibling = nodes_[parent].child, .length = nodes_[parent].length + 1, .letter = letter});
      nodes_[parent].child = node;
    }
    return node;
  }
  // After the last insert(), and before is_prefix(). It numbers the nodes in preorder.
  void finish() {
    for (std::size_t node = nodes_.size(); node-- > 0;)
      for (Node at = nodes_[node].child; at != absent; at = nodes_[at].sibling)
        nodes_[node].size += nodes_[at].size;
    for (const Entry& node : nodes_) {
      std::uint32_t next = node.preorder + 1;
      for (Node at = node.child; at != absent; at = nodes_[at].sibling) {
        nodes_[at].preorder = next;
        next += nodes_[at].size;
      }
    }
  }

  Node append(Node node, std::string_view text) const {
    for (std::size_t at = 0; at < text.size() && node != absent; ++at) node = child(node, text[at]);
    return node;
  }
  bool is_prefix(Node start, Node whole) const {
    return start != absent && whole != absent &&
           nodes_[whole].preorder - nodes_[start].preorder < nodes_[start].size;
  }
  std::size_t length(Node node) const { return nodes_[node].length; }

 private:
  struct Entry {
    Node child = absent, sibling = absent;
    std::uint32_t length = 0, preorder = 0, size = 1;
    char letter = 0;
  };

  Node child(Node parent, char letter) const {
    Node node = nodes_[parent].child;
    while (node != absent && nodes_[node].letter != letter) node = nodes_[node].sibling;
    return node;
  }

  std::vector<Entry> nodes_ = std::vector<Entry>(1);
};

}  // namespace clew
